package io.omnisql.node.replication.decided;

import static io.omnisql.node.replication.decided.LogBuilder.LEADER;
import static io.omnisql.node.replication.decided.LogBuilder.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.simulation.WalWriter;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecidedWalTest implements DecidedWal.Listener {
    private final LogBuilder log = new LogBuilder();
    private final WalWriter wal = log.wal;
    private final List<Integer> commits = new ArrayList<>();

    @Override
    public void committed(int transaction) {
        commits.add(transaction);
    }

    @Override
    public void message(int transaction, ByteBuffer content) {}

    @Override
    public void opened(Term term) {}

    @Override
    public void epochEnded(long epoch, long end) {}

    private LogPoint derive(LogPoint from, int until) {
        commits.clear();
        var decided = new DecidedWal(PostgresVersion.DEFAULT, from, this);
        log.entries.subList((int) from.slot(), until).forEach(decided::add);
        return decided.point();
    }

    private LogPoint derive() {
        return derive(LogPoint.ORIGIN, log.entries.size());
    }

    @Test
    void aRecordAndItsTimelineCountWhenTheRecordIsComplete() {
        wal.commit(5);
        log.stream(1, wal, START, wal.end() - 1);
        assertThat(derive().timelines()).isEmpty();
        assertThat(commits).isEmpty();

        log.stream(1, wal, wal.end() - 1, wal.end());

        assertThat(derive().timeline()).isEqualTo(1);
        assertThat(derive().end()).isEqualTo(wal.end());
        assertThat(commits).containsExactly(5);
    }

    @Test
    void entriesOfAnEarlierEpochDoNotCount() {
        long end = log.commit(5);
        log.add(new LogEntry.Epoch(2, new NodeId(2)));
        log.commit(6);
        log.timeline(1, 2, end);
        log.add(new LogEntry.Open(1, new Term(LEADER, 9)));

        LogPoint point = derive();

        assertThat(point.end()).isEqualTo(end);
        assertThat(point.epoch()).isEqualTo(2);
        assertThat(point.term()).isNull();
        assertThat(commits).containsExactly(5);
    }

    @Test
    void aGapEndsTheEpoch() {
        long end = log.commit(5);
        wal.commit(6);
        log.commit(7);
        log.stream(1, wal, end, wal.end());

        assertThat(derive().epoch()).isZero();
        assertThat(derive().end()).isEqualTo(end);
    }

    @Test
    void aWrongChecksumEndsTheEpochAfterTheRecordsBeforeIt() {
        wal.commit(5);
        long end = wal.end();
        wal.commit(6);
        byte[] bytes = wal.bytes();
        bytes[(int) (end - START) + 25] ^= 1;
        log.add(new LogEntry.Wal(1, START, 0, ByteBuffer.wrap(bytes)));

        assertThat(derive().epoch()).isZero();
        assertThat(derive().end()).isEqualTo(end);
        assertThat(commits).containsExactly(5);
    }

    @Test
    void aNewTimelineDropsAnIncompleteRecordAndMustBeginAtTheEnd() {
        long end = log.commit(5);
        var promoted = new WalWriter(end, wal.lastRecord());
        wal.change(500);
        log.stream(1, wal, end, end + 100);
        log.add(new LogEntry.Epoch(2, new NodeId(2)));
        log.timeline(2, 2, end + 100);
        assertThat(derive().epoch()).isZero();

        log.add(new LogEntry.Epoch(3, new NodeId(2)));
        log.timeline(3, 2, end);
        promoted.commit(6);
        log.stream(3, promoted, end, promoted.end());

        assertThat(derive().history(2)).isEqualTo("1\t" + Lsn.text(end) + "\tno recovery target specified\n");
        assertThat(commits).containsExactly(5, 6);
    }

    @Test
    void aTermOutlastsAChangeOfMembersButNotTheEpochOfAnotherNode() {
        var term = new Term(LEADER, 9);
        log.commit(5);
        log.add(new LogEntry.Open(1, term));
        log.entries.add(new Entry.StopSign(Configuration.ofMajorities(2, List.of(LEADER))));
        assertThat(derive().epoch()).isZero();

        log.add(new LogEntry.Epoch(2, LEADER));
        assertThat(derive().term()).isEqualTo(term);

        log.add(new LogEntry.Epoch(3, new NodeId(2)));
        assertThat(derive().term()).isNull();
    }

    @Test
    void aSegmentSwitchCountsWithAllItsPadding() {
        long end = log.commit(5);
        wal.switchSegment();
        log.stream(1, wal, end, wal.end() - 8);
        assertThat(derive().end()).isEqualTo(end);

        log.stream(1, wal, wal.end() - 8, wal.end());

        assertThat(derive().end()).isEqualTo(2L * Lsn.SEGMENT_BYTES);
    }

    @Test
    void everyPointLeadsToTheSameResultAsTheWholeLog() {
        for (int transaction = 1; transaction <= 6; transaction++) {
            wal.change(3_000 * transaction);
            wal.commit(transaction);
        }
        for (long from = START; from < wal.end(); from += 5_000) {
            log.stream(1, wal, from, Math.min(from + 5_000, wal.end()));
            log.add(new LogEntry.Open(1, new Term(LEADER, from)));
        }
        LogPoint expected = derive();
        assertThat(expected.end()).isEqualTo(wal.end());

        for (int index = 0; index <= log.entries.size(); index++) {
            assertThat(derive(derive(LogPoint.ORIGIN, index), log.entries.size()))
                    .isEqualTo(expected);
        }
    }
}
