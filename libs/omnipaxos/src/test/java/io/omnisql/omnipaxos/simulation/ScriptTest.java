package io.omnisql.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scripts with their expected output. {@code -Drewrite} updates them; review the difference. */
class ScriptTest {
    private static final Path SCRIPTS = Path.of("src", "test", "resources", "scripts");

    static List<Path> scripts() throws IOException {
        try (var files = Files.list(SCRIPTS)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void printsTheExpectedOutput(Path script) throws IOException {
        String golden = Files.readString(script);

        String rendered = Script.render(golden);

        if (System.getProperty("rewrite") != null) {
            Files.writeString(script, rendered);
        } else {
            assertThat(rendered).isEqualTo(golden);
        }
    }
}
