package io.omnisql.node.replication.role;

import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Keeps an epoch of this node in force while it leads. A refused entry, a new ballot and a change of members each need a new one. */
final class Epochs {
    private final Consensus log;
    private final RandomGenerator random;
    private @Nullable Proposed proposed;

    /** @param refusals the number of refused entries before it was proposed */
    private record Proposed(Ballot ballot, long id, long refusals, boolean wasDecided) {}

    Epochs(Consensus log, RandomGenerator random) {
        this.log = log;
        this.random = random;
    }

    /** Whether this node leads and knows every entry that earlier leaders have decided. */
    static boolean isCurrentLeader(Status status, WalProgress.Stage decided) {
        return status.isLeading() && decided.index() >= status.roundStartIndex();
    }

    /**
     * Returns whether this point is in an epoch of the current leadership. If it is not, proposes one unless one is on its way.
     *
     * @throws IOException if the log has ended the epoch although no entry was lost: the primary's WAL is damaged
     */
    boolean holds(Status status, WalProgress.Stage decided) throws IOException {
        Proposed last = proposed;
        boolean isIntact = last != null && last.ballot.equals(status.promise()) && last.refusals == log.refusals();
        if (last != null && isIntact && decided.point().epoch() == last.id) {
            proposed = new Proposed(last.ballot, last.id, last.refusals, true);
            return true;
        }
        if (last != null && isIntact && last.wasDecided) {
            if (log.status().promise().equals(last.ballot)) { // The status of this step may be older than its entries.
                throw new IOException("The log has refused the primary's WAL");
            }
        } else if (!isIntact) {
            long id = random.nextLong(1, Long.MAX_VALUE);
            proposed = new Proposed(status.promise(), id, log.refusals(), false);
            log.append(status.promise(), new LogEntry.Epoch(id, status.node()));
        }
        return false;
    }

    /** PostgreSQL has stopped. Its next run gets its own epoch, because it may write other bytes after its last complete record. */
    void forget() {
        proposed = null;
    }
}
