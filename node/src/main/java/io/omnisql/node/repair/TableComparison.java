package io.omnisql.node.repair;

import io.omnisql.node.apply.ComparisonEntry;
import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds rows that differ between nodes although no write has failed. The leader regularly proposes a {@link ComparisonEntry}. Every node
 * computes the checksums of its tables at that slot and compares them with those of the members. Has its own thread. Thread-safe.
 */
public final class TableComparison implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(TableComparison.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration CALL_MAX = Duration.ofSeconds(5);

    private final PostgresInstance postgres;
    private final ReplicaLoop loop;
    private final PeerCalls peers;
    private final Duration interval;
    private final Repair repair;
    private final SecureRandom proposalIds = new SecureRandom();
    private final Thread thread =
            Thread.ofPlatform().name("table-comparison").daemon().unstarted(this::run);
    private final AtomicReference<@Nullable TableScan> nextScan = new AtomicReference<>();

    private volatile TableChecksums own = TableChecksums.NONE;
    private volatile long confirmedSlot;
    private volatile boolean isClosed;

    // Only the comparison's thread uses the fields below.
    private final Map<NodeId, TableChecksums> answers = new HashMap<>();
    private long lastNanos = System.nanoTime();
    private TableChecksums.@Nullable Majority outvotedBy;

    /** Replaces the data of this node. */
    public interface Repair {
        /** Called every second after these members have outvoted this node, until the comparison is closed. Must not block. */
        void proceed(List<NodeId> majority);
    }

    /**
     * Creates a comparison that does nothing before {@link #start}.
     *
     * @param interval the pause between two comparisons while this node leads; zero for no comparisons
     */
    public TableComparison(
            PostgresInstance postgres, ReplicaLoop loop, PeerCalls peers, Duration interval, Repair repair) {
        this.postgres = postgres;
        this.loop = loop;
        this.peers = peers;
        this.interval = interval;
        this.repair = repair;
    }

    /** Starts the thread. The replica must run. */
    public void start() {
        thread.start();
    }

    /** The applier has reached a comparison entry, and waits until this call returns. Blocks while PostgreSQL opens a session. */
    public void reached(long slot) {
        try {
            replaceNextScan(new TableScan(postgres, slot));
        } catch (IOException e) {
            LOG.warnf("The tables are not compared: slot=%d cause=%s", slot, e.getMessage());
        }
        LockSupport.unpark(thread);
    }

    private void replaceNextScan(@Nullable TableScan scan) {
        TableScan outdated = nextScan.getAndSet(scan);
        if (outdated != null) {
            outdated.close();
        }
    }

    /** The last slot at which the tables of this node were equal to those of a majority; 0 if there was none since its start. */
    public long confirmedSlot() {
        return confirmedSlot;
    }

    /** Answers a peer that requests the checksums at a slot. */
    public byte[] answer(byte[] request) {
        TableChecksums known = own;
        return (known.slot() == ByteBuffer.wrap(request).getLong() ? known : TableChecksums.NONE).encode();
    }

    private void run() {
        while (!isClosed) {
            try {
                step();
            } catch (IOException | RuntimeException e) {
                LOG.logf(isClosed ? Logger.Level.DEBUG : Logger.Level.WARN, "The tables are not compared: cause=%s", e);
            } catch (InterruptedException e) {
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private void step() throws IOException, InterruptedException {
        try (TableScan scan = nextScan.getAndSet(null)) {
            if (scan != null && outvotedBy == null) {
                own = scan.run();
                answers.clear();
                lastNanos = System.nanoTime();
            }
        }
        Status status = Objects.requireNonNull(loop.status());
        List<NodeId> members = status.configuration().replicas();
        var sinceLast = Duration.ofNanos(System.nanoTime() - lastNanos);
        if (outvotedBy != null) {
            repair.proceed(outvotedBy.members());
        } else if (own.slot() >= 0 && sinceLast.compareTo(TableScan.SCAN_MAX) < 0 && collect(members, status.node())) {
            evaluate(members.size());
        } else if (status.isLeading()
                && members.size() > 1
                && interval.isPositive()
                && sinceLast.compareTo(interval) > 0) {
            boolean _ = loop.propose(proposalIds.nextLong(), ComparisonEntry.create());
            lastNanos = System.nanoTime();
        }
    }

    /** Asks the members that have not answered yet. Returns whether there is a new answer. */
    private boolean collect(List<NodeId> members, NodeId self) throws InterruptedException {
        answers.keySet().retainAll(members);
        int before = answers.size();
        for (NodeId member : members) {
            if (!answers.containsKey(member)) {
                add(member, member.equals(self) ? own : ask(member));
            }
        }
        return answers.size() > before;
    }

    private TableChecksums ask(NodeId peer) throws InterruptedException {
        byte[] request = ByteBuffer.allocate(Long.BYTES).putLong(own.slot()).array();
        try {
            return TableChecksums.decode(peers.call(peer, PeerCalls.Kind.TABLE_CHECKSUMS, request, CALL_MAX)
                    .toCompletableFuture()
                    .get());
        } catch (ExecutionException unreachable) {
            return TableChecksums.NONE;
        }
    }

    private void add(NodeId member, TableChecksums answer) {
        if (answer.slot() != own.slot()) {
            return;
        }
        answers.put(member, answer);
        List<String> tables = own.differences(answer);
        if (!tables.isEmpty()) {
            LOG.warnf(
                    "Tables differ from those of a peer: peer=%s slot=%d count=%d first=%s",
                    member, own.slot(), tables.size(), tables.getFirst());
        }
    }

    private void evaluate(int members) {
        outvotedBy = own.outvotedBy(answers, members);
        long equal = answers.values().stream().filter(own::confirms).count();
        if (outvotedBy != null) {
            LOG.errorf(
                    "This node's data differ from those of the majority and will be replaced by a snapshot: slot=%d table=%s",
                    own.slot(), outvotedBy.table());
        } else if (2 * equal > members && confirmedSlot < own.slot()) {
            confirmedSlot = own.slot();
            LOG.infof(
                    "Tables are equal to those of the majority: slot=%d tables=%d",
                    own.slot(), own.byTable().size() - 1);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        replaceNextScan(null);
    }
}
