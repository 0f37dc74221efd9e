package io.omnisql.node.replication.decided;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.simulation.WalWriter;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalProgressTest implements WalProgress.Events {
    private final LogBuilder log = new LogBuilder();
    private final List<String> events = new ArrayList<>();
    private final WalProgress progress = new WalProgress(PostgresVersion.DEFAULT, LogPoint.ORIGIN, this);

    @Override
    public void committed(int transaction, long index) {
        events.add(transaction + " at " + index);
    }

    @Override
    public void skipped() {
        events.add("skipped");
    }

    private void addOneByOne() {
        for (int slot = 0; slot < log.entries.size(); slot++) {
            progress.add(slot, log.entries.subList(slot, slot + 1));
        }
    }

    @Test
    void theFirstFailoverDoesNotMakeAClusterNewAgain() {
        log.commit(5);
        addOneByOne();
        assertThat(progress.isBeforeFirstTerm()).isTrue();

        log.add(new LogEntry.Open(1, new Term(LogBuilder.LEADER, 7)));
        log.add(new LogEntry.Epoch(2, new NodeId(2)));
        addOneByOne();

        LogPoint point = progress.decided().point();
        assertThat(point.term()).isNull();
        assertThat(progress.isBeforeFirstTerm()).isFalse();
        assertThat(new WalProgress(PostgresVersion.DEFAULT, point, this).isBeforeFirstTerm())
                .as("after a restart")
                .isFalse();
        var joined = new WalProgress(PostgresVersion.DEFAULT, LogPoint.ORIGIN, this);
        joined.skipTo(point);
        assertThat(joined.isBeforeFirstTerm()).as("after a snapshot").isFalse();
    }

    @Test
    void anEntryIsAppliedOnlyWhenItIsDurableAndReplayed() {
        long first = log.commit(5);
        long second = log.commit(6);
        addOneByOne();

        progress.appliedUntil(second);
        assertThat(progress.decided().point().end()).isEqualTo(second);
        assertThat(progress.applied().index()).isZero();

        progress.durableUntil(3);
        assertThat(progress.applied().point().end()).isEqualTo(first);

        progress.appliedUntil(first);
        progress.durableUntil(4);
        assertThat(progress.durable().index()).isEqualTo(4);
        assertThat(progress.applied().index()).isEqualTo(3);
    }

    @Test
    void aPrimaryAppliesItsWalThatIsDecidedTogetherWithAChangeOfMembers() {
        log.commit(5);
        log.entries.add(new Entry.StopSign(Configuration.ofMajorities(2, List.of(LogBuilder.LEADER))));
        WalProgress together = log.durable();

        together.appliedByPrimary(1, Long.MAX_VALUE);

        assertThat(together.applied().point().slot()).isEqualTo(log.entries.size());
    }

    @Test
    void aPrimaryDoesNotApplyTheWalOfItsSuccessor() {
        long end = log.commit(5);
        var promoted = new WalWriter(end, log.wal.lastRecord());
        promoted.commit(6);
        log.add(new LogEntry.Epoch(2, new NodeId(2)));
        log.timeline(2, 2, end);
        log.stream(2, promoted, end, promoted.end());
        addOneByOne();
        progress.durableUntil(log.entries.size());

        progress.appliedByPrimary(1, Long.MAX_VALUE);

        assertThat(progress.decided().point().end()).isEqualTo(promoted.end());
        assertThat(progress.applied().point().end()).isEqualTo(end);
    }

    @Test
    void aNodeWithoutDataTrimsNothing() {
        long end = log.commit(5);
        addOneByOne();
        progress.durableUntil(log.entries.size());
        assertThat(progress.applied().point().slot()).isPositive();
        assertThat(progress.trimmable().slot()).isZero();

        progress.appliedUntil(end);

        assertThat(progress.trimmable().slot()).isEqualTo(log.entries.size());
    }

    @Test
    void knownEntriesAreSkippedAndAGapIsAnError() {
        log.commit(5);
        progress.add(0, log.entries);
        log.commit(6);

        progress.add(0, log.entries);

        assertThat(events).containsExactly("5 at 3", "6 at 4");
        assertThatIllegalStateException().isThrownBy(() -> progress.add(5, log.entries));
    }

    @Test
    void aTimelineIsKnownAsAnnouncedBeforeItsFirstRecord() {
        progress.add(0, log.entries.subList(0, 1));
        assertThat(progress.hasAnnouncedTimeline(1)).isFalse();

        progress.add(0, log.entries);

        assertThat(progress.hasAnnouncedTimeline(1)).isTrue();
        assertThat(progress.hasAnnouncedTimeline(2)).isFalse();
    }

    @Test
    void aSnapshotMovesAllStagesForwardButNeverBack() {
        log.commit(5);
        LogPoint snapshot = log.durable().decided().point();
        log.commit(6);

        progress.skipTo(snapshot);
        assertThat(progress.applied().point()).isEqualTo(snapshot);
        assertThat(progress.base()).isEqualTo(snapshot);

        progress.add(0, log.entries);
        progress.skipTo(snapshot);
        assertThat(progress.decided().index()).isEqualTo(4);
        assertThat(events).containsExactly("skipped", "6 at 4");
    }

    @Test
    void aStandbyThatIsFarBehindGetsCoarserStagesThatNeverOverstateIt() {
        int count = 200_000;
        log.commit(5);
        addOneByOne();
        for (int slot = 3; slot < count; slot++) {
            progress.add(slot, log.entries.subList(0, 1));
        }

        progress.durableUntil(1_001);
        assertThat(progress.durable().index()).isBetween(900L, 1_001L);

        progress.durableUntil(count);
        progress.appliedUntil(log.wal.end());
        assertThat(progress.applied().index()).isEqualTo(count);
    }
}
