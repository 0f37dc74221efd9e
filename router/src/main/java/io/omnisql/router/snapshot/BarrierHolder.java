package io.omnisql.router.snapshot;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.change.Revision;
import io.omnisql.router.commit.Decision;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The sessions that hold the {@link CommitBarrier} for one reader at a time. */
final class BarrierHolder {
    /** For the lock in a group, and for the prepared parts of committed transactions. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);

    /** A commit queues only behind holders that have begun before it, so this is also its longest wait. */
    private static final Duration HOLD_MAX = Duration.ofSeconds(2);

    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(1);

    private static final String LOCK = """
            BEGIN; LOCK omnisql.commit_barrier IN SHARE MODE;
            SELECT number FROM omnisql.member WHERE state <> 'REMOVED' ORDER BY 1""";

    /** The barrier was not reached, or was lost. Another attempt may succeed. */
    static final class NotHeld extends Exception {
        private static final long serialVersionUID = 1L;

        NotHeld(@Nullable String cause) {
            super(cause, null, false, false);
        }
    }

    private final Groups groups;
    private final SortedMap<Integer, Backend> sessions = new TreeMap<>();

    BarrierHolder(Groups groups) {
        this.groups = groups;
    }

    /** Stops new decisions, and waits until the earlier ones are applied. All holders lock in the same order, which avoids deadlocks. */
    void acquire(List<Integer> members) throws NotHeld {
        try {
            connect(members);
            for (Backend session : sessions.values()) {
                if (!session.execute(LOCK).stream()
                        .map(row -> (int) row.number(0))
                        .toList()
                        .equals(members)) {
                    throw new NotHeld("a group was added or removed");
                }
            }
            awaitApplied(committed(prepared()));
        } catch (IOException | SqlFailure e) {
            throw new NotHeld(e.getMessage());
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
        Revision.ensure(groups, group);
        Backend session = groups.openSystem(group);
        try {
            session.channel().setTimeout(SILENCE_MAX);
            // Only confirm() asks a majority. It fails if an earlier query has run at a former leader.
            session.execute("SET omnisql.read_level = leader; SET lock_timeout = %d; SET transaction_timeout = %d"
                    .formatted(WAIT_MAX.toMillis(), HOLD_MAX.toMillis()));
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

    private void awaitApplied(Set<Decision> committed) throws IOException, NotHeld {
        Deadline deadline = Deadline.after(WAIT_MAX);
        while (!committed.isEmpty() && !Collections.disjoint(committed, prepared())) {
            if (deadline.isOver()) {
                throw new NotHeld("a committed transaction is still prepared in a group");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** Ends the barrier. The query is linearizable, so it shows that each lock has lasted, at a node that is still the leader. */
    void confirm() throws NotHeld {
        try {
            Backend.executeAll(sessions.values(), CommitBarrier.CURRENT + "SELECT; COMMIT");
        } catch (IOException | SqlFailure e) {
            throw new NotHeld(e.getMessage());
        }
    }

    /** Frees the locks of an attempt that has failed. */
    void release() {
        sessions.values().forEach(Backend::rollBack);
    }
}
