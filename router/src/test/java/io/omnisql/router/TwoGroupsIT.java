package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shortest way through a router, for the quick tests. */
class TwoGroupsIT {
    @Test
    void routerReadsBothRangesAndOneKeyNeedsOnlyItsGroup(@TempDir Path folder) throws Exception {
        try (var database = new TestDatabase(folder)) {
            database.addGroup(1, Map.of());
            database.addGroup(1, Map.of());
            TestRouter router = database.addRouter(Map.of());

            router.execute(
                    "CREATE TABLE item (key int PRIMARY KEY)",
                    "CALL omnisql.shard_table('item', 'key', '{100}')",
                    "INSERT INTO item VALUES (99), (100)");

            try (Connection client = router.connect(Map.of("preferQueryMode", "simple"));
                    Statement statement = client.createStatement()) {
                statement.setEscapeProcessing(false);
                assertThatThrownBy(() -> statement.execute("DELETE FROM item; SELECT 1; /* docs/*.md */ SELECT 2"))
                        .hasMessageContaining("unterminated /* comment");
            }

            assertThat(router.query("SELECT key FROM item ORDER BY key")).containsExactly("99", "100");
            database.group(2).leader().kill();
            assertThat(router.query("SELECT key FROM item WHERE key = 99")).containsExactly("99");
        }
    }
}
