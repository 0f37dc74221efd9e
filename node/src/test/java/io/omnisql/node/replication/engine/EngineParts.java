package io.omnisql.node.replication.engine;

import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.StandbyLag;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;

/** Gives the simulator the parts of one node's engine that need neither a thread nor a file. */
public final class EngineParts implements WalProgress.Events {
    private final WatchedWrites writes = new WatchedWrites();
    private final StandbyReports reports = new StandbyReports();

    /** See {@link WatchedWrites#watch}. */
    public WatchedWrite watch(Term term) {
        return writes.watch(term);
    }

    @Override
    public void committed(int transaction, long index) {
        writes.committed(transaction, index);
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
    public void skipped() {
        writes.giveUp();
    }

    /** See {@link StandbyReports#received}. */
    public void received(NodeId from, byte[] report, long nowNanos) {
        reports.received(from, StandbyReports.Report.decode(report), nowNanos);
    }

    /** An encoded {@link StandbyReports.Report}. */
    public static byte[] report(boolean canLead, boolean isHealthy, long replayed, long xmin) {
        return StandbyReportsTest.report(canLead, isHealthy, replayed, xmin).encode();
    }

    /** See {@link StandbyReports#lastResort}. */
    public Optional<NodeId> lastResort(Collection<NodeId> members, long nowNanos) {
        return reports.lastResort(members, nowNanos);
    }

    /** See {@link StandbyReports#mostAdvanced}. */
    public Optional<NodeId> mostAdvanced(Collection<NodeId> members, long positionMin, long nowNanos) {
        return reports.mostAdvanced(members, positionMin, nowNanos);
    }

    /** See {@link StandbyReports#lag}. */
    public StandbyLag lag(Collection<NodeId> members, long end, long nowNanos) {
        return reports.lag(members, end, nowNanos);
    }

    /** See {@link StandbyReports#xmin}. */
    public long xmin(long nowNanos) {
        return reports.xmin(nowNanos);
    }
}
