package io.omnisql.router.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.GroupRelay.Loss;
import io.omnisql.router.PlainGroups;
import java.io.IOException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The ids below 100 leave their range in group 1, while a client writes just before one statement of the move. */
@Timeout(120)
class MoveTest {
    private static final List<String> UNWRITTEN = List.of("1=0", "2=0", "3=0", "4=0");
    private static final List<String> WRITTEN = List.of("1=0", "2=1", "5=0", "60=0");

    @AutoClose
    static PlainGroups groups;

    private static int tables;

    private final String table = "item" + ++tables;
    private long distribution;

    @BeforeAll
    static void start() throws IOException {
        groups = PlainGroups.start();
    }

    @BeforeEach
    void createTable() throws IOException {
        distribution = groups.createTable(table);
        var _ = groups.query(1, "INSERT INTO " + table + " SELECT generate_series(1, 4), 0");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            before the trigger,       1, omnisql.capture
            before the first copy,    1, REPEATABLE READ
            during the first copy,    2, ANALYZE
            during a later round,     1, SELECT DISTINCT
            just before the last one, 1, '; LOCK public.'
            """)
    void targetHasEachWriteOnceAndTheSourceRefuses(String moment, int group, String statement) throws IOException {
        var written = groups.relay(group).before(statement, this::write);

        groups.ranges().move(distribution, "1", 2);

        assertThat(written).as(moment).isCompleted();
        assertThat(rows(2)).isEqualTo(WRITTEN);
        assertRefused(() -> rows(1), 2);
        assertRefused(this::write, 2);
    }

    @Test
    void splitHasAWriteThatCrossesTheNewBound() throws IOException {
        var written = groups.relay(1).before("; LOCK public.", this::write);

        groups.ranges().split(distribution, "50");

        assertThat(written).isCompleted();
        assertThat(groups.catalog().layout().rangesOf(distribution)).hasSize(3);
        assertThat(rows(1)).isEqualTo(WRITTEN);
    }

    @Test
    void writeAfterTheLastRoundWaits() throws IOException {
        var written = groups.relay(1).before("omnisql.arrange", () -> {
            var _ = groups.query(1, "SET lock_timeout = 10; INSERT INTO " + table + " VALUES (5, 0)");
        });

        groups.ranges().move(distribution, "1", 2);

        assertThatThrownBy(written::join).hasMessageContaining("lock timeout");
        assertThat(rows(2)).isEqualTo(UNWRITTEN);
    }

    @Test
    void moveThatFailsAtItsCommitLeavesTheRowsAndCanBeRepeated() throws IOException {
        var _ = groups.relay(2).breakAt("omnisql.store_layout", Loss.REQUEST);
        assertThatThrownBy(() -> groups.ranges().move(distribution, "1", 2)).isInstanceOf(IOException.class);

        assertThat(rows(1)).isEqualTo(UNWRITTEN);
        assertRefused(() -> rows(2), 1);

        write();
        groups.ranges().move(distribution, "1", 2);

        assertThat(rows(2)).isEqualTo(WRITTEN);
    }

    private void write() throws IOException {
        var _ = groups.query(1, """
                UPDATE %1$s SET value = 1 WHERE id = 2; DELETE FROM %1$s WHERE id = 3;
                UPDATE %1$s SET id = 60 WHERE id = 4; INSERT INTO %1$s VALUES (5, 0)""".formatted(table));
    }

    private List<String> rows(int group) throws IOException {
        return groups.query(group, "SELECT id || '=' || value FROM " + table + " WHERE id < 100 ORDER BY id");
    }

    private static void assertRefused(ThrowingCallable statement, int owner) {
        assertThatThrownBy(statement)
                .isInstanceOf(SqlFailure.class)
                .hasMessageContaining("needs rows of group " + owner);
    }
}
