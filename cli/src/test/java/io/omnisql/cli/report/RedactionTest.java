package io.omnisql.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactionTest {
    private final Redaction redaction = new Redaction(List.of("known-value"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[7] STATEMENT:  INSERT INTO t\n\tVALUES ('hunter22')",
                "[7] DETAIL:  Key (name)=(hunter22) already exists.",
                "[7] LOG:  duration: 9 ms  statement: SELECT 'hunter22'",
                "[7] ERROR:  invalid input syntax for type integer: \"hunter22\"",
                "[7] STATEMENT:  INSERT INTO t\r\n\tVALUES ('hunter22')",
                "[7] ERROR:  syntax error at or near \"'a\n\thunter22'\"",
                "{\"detail\":\"Key (a)=(hunter22)\",\"statement\":\"SELECT \\\"a\\\", 'hunter22'\"}",
                "{\"message\":\"invalid input syntax for type integer: \\\"hunter22\\\"\"}",
                "{\"message\":\"duration: 9 ms  plan:\\nQuery Text: SELECT 'hunter22'\"}",
                "[7] LOG:  node: PREPARE a AS SELECT 'hunter22'",
                "[7] LOG:  AUDIT: SESSION,1,1,WRITE,INSERT,,,\"INSERT INTO t\n\tVALUES ('hunter22')\",<not logged>",
                "[7] WARNING:  01000: AUDIT: SESSION,1,1,READ,SELECT,,,SELECT $1,hunter22",
                "[7] LOG:  AUDIT: SESSION,1,1,READ,SELECT,,,SELECT $1,hunter22",
                "[7] LOG:  another library\n\thunter22",
                "[7] ERROR:  value \"hunter22\" is out of range for type integer",
                "{\"error_severity\":\"LOG\",\"message\":\"AUDIT: SESSION,1,1,READ,SELECT,,,\\\"SELECT $1\\\",hunter22\"}",
                "{\"error_severity\":\"ERROR\",\"state_code\":\"22003\",\"message\":\"value \\\"hunter22\\\" is out of range\"}",
                "{\"error_severity\":\"LOG\",\"message\":\"node (9 ms): PREPARE a AS SELECT 'hunter22'\"}",
                "\tVALUES (1),\r\n\t('hunter22')\nLOG:  checkpoint starting",
                "Authorization: Bearer hunter22",
                "postgresql://app:hunter22@db1/omnisql",
                "AWS_SECRET_ACCESS_KEY=hunter22",
                "{\"name\": \"PGPASSWORD\",\n \"value\": \"hunter22\"}",
                "-----BEGIN PRIVATE KEY-----\nhunter22\n-----END PRIVATE KEY-----",
                "anywhere known-value"
            })
    void secretIsRemovedAndNextLineStays(String line) {
        assertThat(redaction.apply(line + "\nLOG:  checkpoint complete"))
                .doesNotContain("hunter22", "known-value")
                .endsWith("\nLOG:  checkpoint complete");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[7] LOG:  checkpoint complete: wrote 3 buffers",
                "[7] LOG:  00000: server process (PID 8) was terminated by signal 9: Killed",
                "[7] ERROR:  could not extend file \"base/5/16384\": No space left on device",
                "[7] PANIC:  stuck spinlock detected at f, lock.c:1",
                "[7] ERROR:  deadlock detected",
                "[7] LOG:  duration: 9.1 ms",
                "{\"error_severity\":\"ERROR\",\"state_code\":\"40P01\",\"message\":\"deadlock detected\",\"ps\":\"UPDATE\"}"
            })
    void messageWithoutDataOfClientsStays(String line) {
        assertThat(redaction.apply(line + "\n")).isEqualTo(line + "\n");
    }
}
