package io.omnisql.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.client.Json;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class InsightsTextTest {
    private static final JsonNode REPORT = Json.parse("""
            {"nodes": [{"id": 1, "statementsSince": 0}], "gaps": ["Node 2: No statistics"],
             "statements": {"totalMillis": 2000, "gaps": [], "entries": [
               {"id": "a", "database": "shop", "role": "app", "text": "SELECT\\n  often", "calls": 1000, "totalMillis": 1500},
               {"id": "b", "database": "shop", "role": "app", "text": "SELECT slowly", "calls": 1, "totalMillis": 500}]},
             "indexes": {"gaps": ["Node 1: young"], "entries": [{"database": "shop", "name": "i", "table": "t", "bytes": 8192, "unused": false}]},
             "tables": {"gaps": [], "entries": []}, "pins": {"gaps": [], "entries": []}}""").orElseThrow();

    @Test
    void eachSectionIsFollowedByWhatItLacks() {
        assertThat(InsightsText.of(REPORT, InsightsText.Order.total, 1)).isEqualTo("""
                Statistics of node 1 since 1970-01-01T00:00:00Z
                Note: Node 2: No statistics

                Costliest statements
                ID  SHARE  TOTAL  CALLS  MEAN     DATABASE  ROLE  STATEMENT
                a   75 %   1.5 s  1000   1.50 ms  shop      app   SELECT often

                Indexes without a scan
                DATABASE  INDEX  TABLE  SIZE     VERDICT
                shop      i      t      8.0 KiB  not certain
                Note: Node 1: young

                Tables that vacuum has not reached: none found

                What pins sessions: none found""");
    }

    @Test
    void rareSlowStatementLeadsByItsMeanTime() {
        assertThat(InsightsText.of(REPORT, InsightsText.Order.mean, 1))
                .contains("slowly")
                .doesNotContain("often");
    }
}
