package io.omnisql.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheTrainingTest {
    /** After an error the classes of the report would be missing from the cache. */
    @Test
    void statusGetsAsFarAsItsReport(@TempDir Path folder) throws IOException {
        var output = new StringWriter();

        CacheTraining.run(folder, new PrintWriter(output, true));

        assertThat(output.toString()).contains("1 of 1 nodes ready").doesNotContain("Cannot use");
    }
}
