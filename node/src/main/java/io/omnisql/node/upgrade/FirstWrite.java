package io.omnisql.node.upgrade;

import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.replication.decided.DecidedWal;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.wal.RowListener;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * Searches the new log for the first thing that a rollback would lose: a change of a row, a catalog, a sequence or the members. With logical
 * slots the admission of clients counts too, because a consumer that has learnt a new LSN would skip later changes of the old version.
 */
final class FirstWrite {
    private static final long READ_BYTES_MAX = 4L << 20;

    /** The files of pg_statistic, pg_statistic_ext_data and their TOAST tables, which ANALYZE writes. */
    private static final Set<Integer> STATISTICS = Set.of(2619, 2840, 3429, 3430);

    /** The object id of the database with the node's table of slots. */
    private static final int MAINTENANCE_DATABASE = 5;

    final Attempt attempt;
    private final boolean hasSlots;
    private final DecidedWal wal;
    private boolean isFound;

    enum Result {
        ABSENT,
        FOUND,
        /** The search needs entries that the log no longer has. */
        TRIMMED,
        /** The last entries are not durable yet. */
        PENDING
    }

    FirstWrite(MemberState committed) {
        this.attempt = committed.attempt();
        this.hasSlots = committed.hasSlots();
        this.wal = new DecidedWal(
                committed.attempt().target().version(), LogPoint.originAt(committed.index()), new Changes());
    }

    /** Continues the search up to this index. */
    Result search(DurableLog log, long compactedIndex, long until) throws IOException {
        while (!isFound && wal.index() < until) {
            if (wal.index() < compactedIndex) {
                return Result.TRIMMED;
            }
            List<Entry> entries = log.read(wal.index(), until, READ_BYTES_MAX);
            if (entries.isEmpty()) {
                return Result.PENDING;
            }
            entries.forEach(wal::add);
            isFound |= entries.stream().anyMatch(Entry.StopSign.class::isInstance);
        }
        return isFound ? Result.FOUND : Result.ABSENT;
    }

    private final class Changes implements DecidedWal.Listener, RowListener {
        @Override
        public void rowsChanged(int database, int fileNumber) {
            isFound |= !STATISTICS.contains(fileNumber) && !(hasSlots && database == MAINTENANCE_DATABASE);
        }

        @Override
        public void opened(Term term) {
            isFound |= hasSlots;
        }

        @Override
        public void epochEnded(long epoch, long end) {}

        @Override
        public void committed(int transaction) {}

        @Override
        public void message(int transaction, ByteBuffer content) {}
    }
}
