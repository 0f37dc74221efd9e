package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.code.Reach;
import io.omnisql.router.snapshot.CommitBarrier;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.KeyGuess;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Finds the group that has the result for an idempotency key. A statement that computes its shard key may write in another group at each
 * attempt. A lock in group 1 keeps the other attempts waiting until this one is closed.
 */
final class KeyedRetry implements AutoCloseable {
    private final Targets targets;
    private final Map<String, String> settings;
    private final String key;
    private final Target first;

    KeyedRetry(Targets targets, Map<String, String> settings, String key) {
        this.targets = targets;
        this.settings = settings;
        this.key = Sql.literal(key);
        this.first = targets.group(Layout.FIRST_GROUP);
    }

    /** Whether each attempt writes to the same range. The guards refuse an UPDATE or DELETE whose range the planner does not know. */
    static boolean hasFixedGroup(Request request, Reach reach, Layout layout) {
        Outline outline = request.outline();
        KeyGuess guess = request.effective().guess(layout);
        boolean namesKey = outline.has(0, "update")
                || outline.has(0, "delete")
                || (guess != null && guess.isInsertedAsGiven(outline));
        return (namesKey && request.executed() == null) || !reach.mayWriteShardedTable();
    }

    /** Takes the lock. Empty if no attempt has committed. */
    OptionalInt holder(Layout layout) throws IOException {
        var _ = ask(first, "SELECT pg_catalog.pg_advisory_lock(" + lock() + ")");
        for (int group : layout.groups()) {
            if (hasResult(targets.group(group))) {
                return OptionalInt.of(group);
            }
        }
        return OptionalInt.empty();
    }

    /** Throws if the session with the lock is known to be lost. */
    void checkLock() throws IOException {
        if (!first.isAlive()) {
            throw new IOException("the lock of the idempotency key in group 1 has ended");
        }
    }

    /** At the leader, it also waits for an attempt whose router is gone. */
    private boolean hasResult(Target group) throws IOException {
        try {
            return ask(group, """
                    BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE;
                    %s SELECT pg_omnisql.claim_key(pg_catalog.convert_to(%s, 'UTF8')) IS NOT NULL; COMMIT""".formatted(CommitBarrier.CURRENT, key)).flag(0);
        } catch (SqlFailure e) {
            group.backend().rollBack();
            if (e.error().sqlState().equals(SqlState.INVALID_SCHEMA_NAME)) { // The group has never had a key.
                return false;
            }
            throw e;
        }
    }

    private Row ask(Target group, String sql) throws IOException {
        List<Row> rows = new ArrayList<>();
        group.settings().apply(settings);
        targets.during(List.of(group), () -> rows.addAll(group.backend().execute(sql)));
        return rows.getFirst();
    }

    private String lock() {
        return "pg_catalog.hashtextextended(%s, pg_catalog.hashname(SESSION_USER))".formatted(key);
    }

    /** The statement may have committed, so this must not fail. The end of the session frees the lock too. */
    @Override
    public void close() {
        Backend session = first.backend();
        try {
            session.execute("SELECT pg_catalog.pg_advisory_unlock(" + lock() + ")");
        } catch (IOException | SqlFailure e) {
            session.close();
        }
    }
}
