package io.omnisql.router.snapshot;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.change.Revision;
import io.omnisql.router.commit.Decision;
import io.omnisql.router.commit.PreparedParts;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that hold the {@link CommitBarrier} for one reader at a time. It does not depend on getting its locks: any role can take
 * a lock that conflicts with them and keep it, and a commit can run a client's code for any time.
 */
final class BarrierHolder {
    /** For the lock in a group. An ordinary commit has released it long before. */
    private static final Duration LOCK_MAX = Duration.ofMillis(250);

    /** For the commits ahead in the queues. It doubles with each attempt. */
    private static final Duration DRAIN_MIN = Duration.ofMillis(50);

    private static final int DOUBLINGS_MAX = 4;

    /** For the coordinators of committed transactions. Then the holder commits their prepared parts itself. */
    private static final Duration SECOND_PHASE_MAX = Duration.ofMillis(250);

    /** A commit queues only behind holders that have begun before it, so this is also its longest wait. */
    private static final Duration HOLD_MAX = Duration.ofSeconds(2);

    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(1);

    private static final String LOCK = "LOCK omnisql.commit_barrier IN SHARE MODE; ";

    /** As a list prints them, and perhaps a further column. */
    private static final String MEMBERS = """
            SELECT '[' || string_agg(number::text, ', ' ORDER BY number) || ']' %s FROM omnisql.member WHERE state <> 'REMOVED'""";

    private static final String MARK = ", set_config('omnisql_shard.mark', pg_current_snapshot()::text, true)";
    private static final String DECIDED_SINCE_MARK =
            """
            SELECT count(*) FROM omnisql.decision
            WHERE is_committed AND (transaction >= pg_snapshot_xmax(%1$s) OR transaction = ANY (ARRAY(SELECT pg_snapshot_xip(%1$s))))""".formatted("current_setting('omnisql_shard.mark')::pg_snapshot");

    /** The barrier was not reached, or was lost. Another attempt may succeed. */
    static final class NotHeld extends Exception {
        private static final long serialVersionUID = 1L;

        NotHeld(@Nullable String cause) {
            super(cause, null, false, false);
        }
    }

    private final Groups groups;
    private final SortedMap<Integer, Backend> sessions = new TreeMap<>();

    /** The sessions whose requests wait in the queues; none while the holder relies on its locks. */
    private final List<Backend> waiters = new ArrayList<>();

    /** Whether something has kept a lock throughout the last attempt, so that the next need not wait for it again. */
    private boolean isStalled;

    BarrierHolder(Groups groups) {
        this.groups = groups;
    }

    /** Stops new decisions, and waits until the earlier ones are applied. The first attempt of a reader has the number 0. */
    void acquire(List<Integer> members, int attempt) throws NotHeld {
        try {
            connect(members);
            if (isStalled || !lockInOrder(members)) {
                queue(members, DRAIN_MIN.multipliedBy(1L << Math.min(attempt, DOUBLINGS_MAX)));
            }
            awaitApplied(committed(prepared()));
        } catch (IOException | SqlFailure e) {
            throw new NotHeld(e.getMessage());
        }
    }

    /** False if a group does not grant the lock soon. All holders lock in the same order, which avoids deadlocks. */
    private boolean lockInOrder(List<Integer> members) throws IOException, NotHeld {
        try {
            for (Backend session : sessions.values()) {
                checkMembers(session.execute("BEGIN; " + LOCK + MEMBERS.formatted("")), members);
            }
            return true;
        } catch (SqlFailure e) {
            rethrowUnlessLockTimeout(e);
            return false;
        }
    }

    /**
     * Does without the locks. Requests of further sessions stay in their queues, so new commits wait behind them. The commits ahead get a
     * moment to end, and {@link #confirm} proves that none has ended since.
     */
    private void queue(List<Integer> members, Duration drain) throws IOException, NotHeld {
        release();
        for (int group : members) {
            waiters.add(open(group));
        }
        for (Backend waiter : waiters) {
            waiter.begin("BEGIN; SET LOCAL lock_timeout = 0; " + LOCK);
        }
        try {
            Backend.executeAll(sessions.values(), "BEGIN; SET LOCAL lock_timeout = " + drain.toMillis() + "; " + LOCK);
            isStalled = false;
        } catch (SqlFailure e) {
            rethrowUnlessLockTimeout(e);
            isStalled = true;
        }
        Backend.rollBackAll(sessions.values());
        checkMembers(Backend.executeAll(sessions.values(), "BEGIN; " + MEMBERS.formatted(MARK)), members);
    }

    private static void rethrowUnlessLockTimeout(SqlFailure failure) {
        if (!failure.error().sqlState().equals("55P03")) {
            throw failure;
        }
    }

    private static void checkMembers(List<Row> lists, List<Integer> members) throws NotHeld {
        if (!lists.stream().allMatch(list -> list.text(0).equals(members.toString()))) {
            throw new NotHeld("a group was added or removed");
        }
    }

    private void connect(List<Integer> members) throws IOException {
        sessions.forEach((group, session) -> {
            if (!members.contains(group)) {
                session.close();
            }
        });
        sessions.values().removeIf(Backend::isClosed);
        for (int group : members) {
            if (!sessions.containsKey(group)) {
                sessions.put(group, open(group));
            }
        }
    }

    private Backend open(int group) throws IOException {
        Backend session = groups.openSystem(group);
        try {
            Revision.ensureCached(groups, group);
            session.channel().setTimeout(SILENCE_MAX);
            // Only confirm() asks a majority. It fails if an earlier query has run at a former leader.
            session.execute("SET omnisql.read_level = leader; SET lock_timeout = %d; SET transaction_timeout = %d"
                    .formatted(LOCK_MAX.toMillis(), HOLD_MAX.toMillis()));
            return session;
        } catch (IOException | SqlFailure e) {
            session.close();
            throw e;
        }
    }

    private Set<Decision> prepared() throws IOException {
        return Decision.preparedIn(sessions.values());
    }

    /** The others cannot commit before the barrier ends, so no group shows them. */
    private Set<Decision> committed(Set<Decision> prepared) throws IOException {
        Set<Decision> committed = new HashSet<>();
        for (Map.Entry<Integer, Backend> home : sessions.entrySet()) {
            committed.addAll(Decision.committedAmong(prepared, home.getKey(), home.getValue()));
        }
        return committed;
    }

    private void awaitApplied(Set<Decision> committed) throws IOException {
        Deadline deadline = Deadline.after(SECOND_PHASE_MAX);
        while (!committed.isEmpty() && !Collections.disjoint(committed, prepared())) {
            if (deadline.isOver()) {
                sessions.keySet().forEach(group -> PreparedParts.complete(groups, group, committed));
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /**
     * Ends the barrier. The query is linearizable, so it shows that each lock has lasted, at a node that is still the leader. Without the
     * locks, it sees every decision that the reader's snapshots may have.
     */
    void confirm() throws NotHeld {
        String decided = waiters.isEmpty() ? "SELECT" : DECIDED_SINCE_MARK;
        try {
            List<Row> counts = Backend.executeAll(sessions.values(), CommitBarrier.CURRENT + decided + "; COMMIT");
            if (!waiters.isEmpty() && counts.stream().anyMatch(count -> count.number(0) > 0)) {
                throw new NotHeld("a transaction across groups was committed meanwhile");
            }
        } catch (IOException | SqlFailure e) {
            throw new NotHeld(e.getMessage());
        }
    }

    /** Frees the locks, and withdraws the requests for them. */
    void release() {
        Backend.rollBackAll(sessions.values());
        for (Backend waiter : waiters) {
            waiter.cancel(); // PostgreSQL does not notice a closed connection while it waits.
            waiter.close();
        }
        waiters.clear();
    }
}
