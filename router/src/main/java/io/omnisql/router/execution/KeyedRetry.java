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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Finds the group that has the result for an idempotency key. A statement that computes its shard key may write in another group at each
 * attempt. A lock in group 1 keeps the other attempts waiting until this one is closed.
 */
final class KeyedRetry implements AutoCloseable {
    private static final int RANK_MAX = 3;

    /** For a store that only nodes of earlier releases have used. */
    private static final String FORMER_RANK =
            "CASE WHEN pg_omnisql.claim_key(key) IS NULL THEN 0 ELSE " + RANK_MAX + " END";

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

    /**
     * Takes the lock. Empty if no attempt has committed. A key counts as long as it is stored, and the group's node decides by the
     * cluster's time whether it has expired. If an expired key was used again, several groups may have it.
     */
    OptionalInt holder(Layout layout) throws IOException {
        var _ = ask(first, "SELECT pg_catalog.pg_advisory_lock(" + lock() + ")");
        OptionalInt holder = OptionalInt.empty();
        long best = 0;
        for (int group : layout.groups()) {
            long rank = rank(targets.group(group), rankAt(Instant.now()));
            if (rank == RANK_MAX) {
                return OptionalInt.of(group);
            }
            if (rank > best) {
                best = rank;
                holder = OptionalInt.of(group);
            }
        }
        return holder;
    }

    /** How sure it is that a stored result has not expired: by the clock of the group's leader, by this router's, or by none. */
    private static String rankAt(Instant now) {
        return """
                pg_catalog.num_nonnulls(pg_omnisql.claim_key(key), pg_omnisql.claim_key(key, pg_catalog.to_timestamp(%d)),
                    pg_omnisql.claim_key(key, '-infinity'))""".formatted(now.getEpochSecond());
    }

    /** Throws if the session with the lock is known to be lost. */
    void checkLock() throws IOException {
        if (!first.isAlive()) {
            throw new IOException("the lock of the idempotency key in group 1 has ended");
        }
    }

    /** At the leader, it also waits for an attempt whose router is gone. */
    private long rank(Target group, String rank) throws IOException {
        try {
            return ask(group, """
                    BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE;
                    %s SELECT %s FROM pg_catalog.convert_to(%s, 'UTF8') AS key; COMMIT""".formatted(CommitBarrier.CURRENT, rank, key)).number(0);
        } catch (SqlFailure e) {
            group.backend().rollBack();
            String state = e.error().sqlState();
            if (state.equals(SqlState.INVALID_SCHEMA_NAME)) { // The group has never had a key.
                return 0;
            }
            if (state.equals(SqlState.UNDEFINED_FUNCTION) && !rank.equals(FORMER_RANK)) {
                return rank(group, FORMER_RANK);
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
