package io.omnisql.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Commit;
import io.omnisql.node.gateway.GatewayMessages.Found;
import io.omnisql.node.gateway.GatewayMessages.Search;
import io.omnisql.node.replication.decided.LogBuilder;
import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.LogEntryCodec;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogSearchTest {
    private static final UUID CLUSTER = new UUID(0, 1);
    private static final String DECIDED = "a".repeat(32);
    private static final String UNCOMMITTED = "b".repeat(32);
    private static final String UNSENT = "c".repeat(32);

    private final LogBuilder log = new LogBuilder(Lsn.SEGMENT_BYTES + 64L);
    private Bookmark bookmark;
    private int firstKept;

    /** The bookmark lies within a record. */
    @BeforeEach
    void writeAroundABookmark() {
        log.commit(5);
        add(new LogEntry.Open(1, new Term(new NodeId(1), 11)));
        long from = log.wal.end();
        log.wal.change(100);
        log.stream(1, log.wal, from, from + 50);
        WalProgress.Stage decided = log.durable().decided();
        bookmark = new Bookmark(CLUSTER, decided.index(), decided.point());
        log.wal.message(6, DECIDED + "ok");
        log.wal.message(7, UNCOMMITTED);
        log.stream(1, log.wal, from + 50, log.wal.end());
        log.commit(6);
    }

    private void add(LogEntry entry) {
        log.entries.add(LogEntryCodec.encode(entry));
    }

    private void openNextTerm() {
        add(new LogEntry.Epoch(2, new NodeId(2)));
        add(new LogEntry.Open(2, new Term(new NodeId(2), 22)));
    }

    private Found find(Bookmark from) throws IOException {
        var search = new LogSearch(
                CLUSTER,
                log.durable(),
                (slot, _, _) -> slot < firstKept ? List.of() : List.of(log.entries.get((int) slot)));
        var question = new Search(from, List.of(DECIDED, UNCOMMITTED, UNSENT));
        return Json.read(Json.write(search.find(Json.read(Json.write(question), Search.class))), Found.class);
    }

    @Test
    void writeIsCommittedAtOnceButRolledBackOnlyByTheNextTerm() throws IOException {
        var commit = new Commit(DECIDED, "b2s=", log.entries.size());
        assertThat(find(bookmark)).isEqualTo(new Found(List.of(commit), List.of()));

        openNextTerm();

        assertThat(find(bookmark).committed()).containsExactly(commit);
        assertThat(find(bookmark).rolledBack()).containsExactlyInAnyOrder(UNCOMMITTED, UNSENT);
    }

    @Test
    void memberSaysNothingIfItLacksEntries() throws IOException {
        openNextTerm();
        assertThat(find(new Bookmark(CLUSTER, log.entries.size() + 1, bookmark.point())))
                .isEqualTo(Found.NONE);

        firstKept = (int) bookmark.index();

        assertThat(find(bookmark)).isEqualTo(Found.NONE);
    }

    @Test
    void memberSaysNothingAboutAnotherLog() throws IOException {
        openNextTerm();
        LogPoint point = bookmark.point();
        var timelines = List.of(new Timeline(1, 0, new UUID(9, 9), 7));
        var upgraded =
                new LogPoint(point.slot(), point.epoch(), point.term(), timelines, point.end(), point.lastRecord());

        assertThat(find(new Bookmark(new UUID(0, 2), bookmark.index(), point))).isEqualTo(Found.NONE);
        assertThat(find(new Bookmark(CLUSTER, bookmark.index(), upgraded))).isEqualTo(Found.NONE);
    }
}
