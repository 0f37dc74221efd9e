package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Commit;
import io.omnisql.node.gateway.GatewayMessages.Found;
import io.omnisql.node.gateway.GatewayMessages.Search;
import io.omnisql.node.replication.decided.DecidedWal;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.engine.WatchedWrites;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/** Reads a member's log again from a bookmark, to tell a gateway what has become of its writes. Thread-safe; waits for the disk. */
record LogSearch(UUID cluster, WalProgress progress, Entries log) {
    private static final long READ_BYTES_MAX = 1 << 20;

    /** Reads durable entries; none if the first is trimmed. */
    @FunctionalInterface
    interface Entries {
        List<Entry> read(long from, long until, long bytesMax) throws IOException;
    }

    Found find(Search search) throws IOException {
        Bookmark from = search.from();
        Term term = from.point().term();
        WalProgress.Stage durable = progress.durable();
        if (term == null || durable.index() < from.index() || !isOfThisLog(from, durable.point())) {
            return Found.NONE;
        }
        var reader = new Reader(from.point());
        // The entries before the index only restore the state of the parser.
        if (!reader.readUntil(from.index(), false)) {
            return Found.NONE;
        }
        search.ids().forEach(id -> reader.watch(term, id));
        boolean _ = reader.readUntil(durable.index(), true);
        return new Found(reader.committed, reader.rolledBack);
    }

    /** A major upgrade begins other timelines. In another log, the lack of a commit would prove nothing. */
    private boolean isOfThisLog(Bookmark bookmark, LogPoint own) {
        return bookmark.cluster().equals(cluster)
                && Collections.indexOfSubList(own.timelines(), bookmark.point().timelines()) == 0;
    }

    private final class Reader implements DecidedWal.Listener {
        private final DecidedWal wal;
        private final WatchedWrites writes = new WatchedWrites();
        private final List<Commit> committed = new ArrayList<>();
        private final List<String> rolledBack = new ArrayList<>();

        Reader(LogPoint start) {
            this.wal = new DecidedWal(progress.version(), start, this);
        }

        void watch(Term term, String id) {
            var _ = writes.watch(term, id).outcome().thenAccept(outcome -> {
                switch (outcome) {
                    case Outcome.Committed(ByteBuffer result, long index) ->
                        committed.add(new Commit(
                                id,
                                StandardCharsets.US_ASCII
                                        .decode(Base64.getEncoder().encode(result))
                                        .toString(),
                                index));
                    case Outcome.RolledBack() -> rolledBack.add(id);
                    case Outcome.Unknown() -> {}
                }
            });
        }

        /** Returns false if the log no longer has an entry. */
        boolean readUntil(long index, boolean endsWithLastOutcome) throws IOException {
            while (wal.index() < index && !(endsWithLastOutcome && writes.size() == 0)) {
                List<Entry> entries = log.read(wal.index(), index, READ_BYTES_MAX);
                if (entries.isEmpty()) {
                    return false;
                }
                entries.forEach(wal::add);
            }
            return true;
        }

        @Override
        public void committed(int transaction) {
            writes.committed(transaction, wal.index());
        }

        @Override
        public void message(int transaction, ByteBuffer content) {
            writes.message(transaction, content);
        }

        @Override
        public void opened(Term term) {
            writes.opened(term);
        }

        @Override
        public void epochEnded(long epoch, long end) {}
    }
}
