package io.omnisql.router.commit;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Waits for the second phase of commits. */
public final class PreparedParts {
    /** If the coordinator has failed, a resolver needs a few seconds. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private static final String PREPARED = "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()";
    private static final String ANY_COMMITTED = """
            SELECT FROM omnisql.decision WHERE is_committed AND id = ANY (ARRAY(SELECT decode(unnest($1::text[]), 'hex'))) LIMIT 1""";

    private PreparedParts() {}

    /**
     * Returns when all groups show the transactions that this home has committed before the call. Throws {@link SqlFailure} if a group does
     * not answer, or takes more than 30 seconds.
     */
    public static void awaitCommitted(Catalog catalog, int home) {
        for (int group : catalog.layout().groups()) {
            if (group != home) {
                awaitCommitted(catalog.groups(), home, group);
            }
        }
    }

    private static void awaitCommitted(Groups groups, int home, int group) {
        Deadline deadline = Deadline.after(WAIT_MAX);
        List<String> ids = new ArrayList<>(prepared(groups, home, group));
        while (!ids.isEmpty()
                && !groups.ask(home, system -> system.query(ANY_COMMITTED, Sql.array(ids)))
                        .isEmpty()) {
            boolean hasProgress = ids.retainAll(prepared(groups, home, group));
            if (!hasProgress && !deadline.pause()) {
                throw Groups.unavailable(group, "a committed transaction is still prepared there");
            }
        }
    }

    private static List<String> prepared(Groups groups, int home, int group) {
        return groups.ask(group, system -> system.execute(PREPARED)).stream()
                .flatMap(row -> Decision.of(row.text(0)).stream())
                .filter(decision -> decision.home() == home)
                .map(Decision::id)
                .toList();
    }
}
