package io.omnisql.node.replication.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.postgres.guard.CollationVersions.Collation;
import java.util.List;
import org.junit.jupiter.api.Test;

class CollationReportTest {
    private static final List<String> SAMPLES = List.of("i 153.120");

    private static CollationReport withLibc(String actual) {
        var report = CollationReport.of(SAMPLES, List.of(new Collation("shop", null, "c en_US\n", "2.31", actual)));
        return CollationReport.decode(report.encode());
    }

    @Test
    void localeWithoutASampleIsComparedWithThePrimary() {
        assertThat(withLibc("2.41").librariesOtherThan(withLibc("2.31"))).isEmpty();
        assertThat(withLibc("2.41").localeOtherThan(withLibc("2.31"))).contains("c en_US?");
    }

    @Test
    void nodesThatShareAMismatchDoNotDiffer() {
        assertThat(withLibc("2.41").localeOtherThan(withLibc("2.41"))).isEmpty();
    }
}
