package io.omnisql.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.client.Json;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class SessionTableTest {
    private static final Instant NOW = Instant.ofEpochSecond(10);
    private static final JsonNode LIST = Json.parse("""
            {"sessions": [
              {"node": "2", "role": "app", "database": "shop", "application": "web", "clientAddress": "10.0.0.7", "state": "idle",
               "statement": "SELECT\\n  audit()", "connectedMillis": 0, "statementMillis": 7000, "primaryPid": 41, "standbyPid": 42,
               "pinReason": "dynamic_sql", "pinObject": "audit"},
              {"node": "3", "role": "app", "database": "shop", "application": "", "clientAddress": null, "state": "idle",
               "statement": "", "connectedMillis": 0, "statementMillis": null, "primaryPid": null, "standbyPid": 43, "pinReason": null}],
             "gaps": [{"node": "1", "reason": "it does not answer"}]}""").orElseThrow();

    @Test
    void eachSessionHasOneLineAndMissingNodesAreNamed() {
        assertThat(SessionTable.text(LIST, NOW)).isEqualTo("""
                NODE  PID           ROLE  DATABASE  APPLICATION  CLIENT    STATE  SINCE  PINNED                STATEMENT
                2     41            app   shop      web          10.0.0.7  idle   3 s    dynamic_sql in audit  SELECT audit()
                3     43 (standby)  app   shop      -            -         idle   10 s   -                     -
                The sessions of a node are missing: node=1 reason=it does not answer""");
    }

    @Test
    void choiceOfPinnedSessionsKeepsTheMissingNodes() {
        assertThat(SessionTable.text(SessionTable.pinned(LIST), NOW))
                .contains("audit", "node=1")
                .doesNotContain("43");
    }
}
