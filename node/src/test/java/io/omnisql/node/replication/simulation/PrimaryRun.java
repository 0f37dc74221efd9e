package io.omnisql.node.replication.simulation;

import static io.omnisql.node.replication.simulation.SafetyChecker.check;

import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.StandbyLag;
import io.omnisql.node.replication.role.Database;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.session.cluster.Term;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of PostgreSQL as a primary, and the node's stream of its WAL. */
final class PrimaryRun implements PostgresRun {
    /** Less than the largest record, so the stream must go on when the beginning of a record is decided. */
    private static final int UNDECIDED_BYTES_MAX = 16 << 10;

    private final Cluster cluster;
    private final NodeProcess process;
    private final Folder folder;
    private final Branch branch;
    private final Deque<Runnable> openTransactions = new ArrayDeque<>();
    private final Deque<Waiter> commits = new ArrayDeque<>();
    private final Deque<Waiter> barriers = new ArrayDeque<>();
    private WalRecord inserted;
    private long flushed;

    /** The end of the records that the node has found in the file. They need not be flushed. */
    private long written;

    private @Nullable WalRecord recovered;
    private @Nullable Stream stream;
    private @Nullable Term term;
    private long decidedEnd;
    private StandbyLag lag = StandbyLag.NONE;
    private long xmin;

    private record Waiter(long position, Runnable release) {}

    private static final class Stream {
        final Ballot ballot;
        final long epoch;
        long sent;
        long decided;

        Stream(Ballot ballot, long epoch, long from) {
            this.ballot = ballot;
            this.epoch = epoch;
            this.sent = from;
            this.decided = from;
        }
    }

    /** Begins to recover, or to finish a promotion to this branch. */
    PrimaryRun(Cluster cluster, NodeProcess process, Folder folder, Branch branch) {
        this.cluster = cluster;
        this.process = process;
        this.folder = folder;
        this.branch = branch;
        this.inserted = folder.last;
        this.flushed = inserted.end();
    }

    @Override
    public void advance() {
        if (recovered == null) {
            if (cluster.random.nextBoolean()) {
                endRecovery();
            }
            return;
        }
        if (!openTransactions.isEmpty() && cluster.random.nextBoolean()) {
            openTransactions.remove().run();
        }
        boolean readsEarly = stream != null && !folder.lacksCheckpoint && cluster.random.nextInt(4) != 0;
        if (readsEarly) {
            written = inserted.end();
        }
        if (!readsEarly || !cluster.faults.strikes(0.9)) {
            flushSome();
            decided(process.log.progress().decided());
        }
        Stream current = stream;
        while (current != null && current.sent < readable() && current.sent - current.decided <= UNDECIDED_BYTES_MAX) {
            sendPiece(current);
        }
    }

    private long readable() {
        return Math.max(flushed, written);
    }

    private void endRecovery() {
        byte[] torn = folder.torn;
        if (torn.length > 0) {
            insert(0, wal -> {
                wal.torn(torn);
                wal.change(18);
            });
        }
        if (!folder.isShutDown) {
            checkpoint();
        }
        folder.isShutDown = false;
        folder.lacksCheckpoint = folder.unfinished != null && cluster.random.nextBoolean();
        folder.unfinished = null;
        recovered = inserted;
    }

    private void insert(int transaction, Consumer<WalWriter> contents) {
        inserted = inserted.next(branch, transaction, contents);
    }

    /** Writes a checkpoint record and flushes it. */
    void checkpoint() {
        insert(0, wal -> wal.change(90));
        flush(inserted.end());
        folder.checkpoint = inserted.start();
        folder.lacksCheckpoint = false;
    }

    /** PostgreSQL flushes up to the end of a record or of a page. */
    private void flushSome() {
        long page = inserted.end() - inserted.end() % WalWriter.PAGE_BYTES;
        flush(page > flushed && cluster.random.nextBoolean() ? page : inserted.end());
    }

    private void flush(long position) {
        if (position > flushed) {
            flushed = position;
            folder.endWith(inserted.completeAt(position));
            folder.torn = inserted.read(folder.last.end(), position);
        }
    }

    private void sendPiece(Stream to) {
        long until = Math.min(readable(), to.sent + 1 + cluster.random.nextInt(12 << 10));
        byte[] bytes = inserted.read(to.sent, until);
        long checksum = inserted.containing(until - 1).start() + 20;
        boolean hasChecksum = checksum >= to.sent && checksum < until && checksum % WalWriter.PAGE_BYTES > 40;
        if (hasChecksum && cluster.faults.strikes(cluster.scenario.corruption())) {
            cluster.scheduler.trace(process.node, "damages a piece of WAL");
            bytes[(int) (checksum - to.sent)] ^= 1;
        }
        cluster.checker.streamed(to.epoch, inserted);
        process.log.append(
                to.ballot, new LogEntry.Wal(to.epoch, to.sent, cluster.scheduler.now(), ByteBuffer.wrap(bytes)));
        to.sent = until;
    }

    @Override
    public void crash() {
        process.lease.end();
        if (written > flushed && cluster.faults.strikes(0.7)) {
            loseUnflushedWal();
            return;
        }
        flush(written);
        if (recovered != null && !folder.isShutDown && cluster.random.nextInt(3) == 0) {
            insert(0, wal -> wal.change(WalWriter.PAGE_BYTES)); // A large record is half written.
            flushSome();
        }
    }

    /** As in a power cut, or after a flush has failed. The lost records may be decided. */
    private void loseUnflushedWal() {
        flush(inserted.completeAt(cluster.random.nextLong(flushed, written)).end());
        folder.hasRecordsAfterHole = cluster.random.nextBoolean();
        cluster.scheduler.trace(process.node, "loses the WAL after " + folder.last);
        check(
                process.node.base.end() <= folder.last.end(),
                "%s has trimmed WAL that its primary has lost",
                process.node);
    }

    Database.@Nullable Identity identify() {
        return recovered == null
                ? null
                : new Database.Identity(branch.systemId(), branch.timeline(), branch.history(), folder.checkpoint);
    }

    void stream(Ballot ballot, long epoch, long from) {
        stream = new Stream(ballot, epoch, from);
    }

    boolean isStreaming() {
        return stream != null;
    }

    /** Only a stage in the epoch of this primary's stream releases commits and barriers. */
    void decided(WalProgress.Stage stage) {
        if (stream == null) {
            return;
        }
        process.log.progress().appliedByPrimary(stream.epoch, flushed);
        if (stream.epoch != stage.point().epoch()) {
            return;
        }
        stream.decided = Math.max(stream.decided, stage.received());
        decidedEnd = Math.max(decidedEnd, stage.point().end());
        release(barriers, decidedEnd);
        standbys(lag, xmin);
    }

    void standbys(StandbyLag standbyLag, long standbyXmin) {
        lag = standbyLag;
        xmin = standbyXmin;
        release(commits, Math.min(decidedEnd, lag.commitLimit()));
    }

    /** A session flushes its WAL before it looks at the acknowledgement. */
    private void release(Deque<Waiter> waiters, long limit) {
        while (!waiters.isEmpty() && waiters.element().position <= Math.min(limit, flushed)) {
            waiters.remove().release.run();
        }
    }

    /** The oldest transaction whose rows vacuum keeps for the standbys. */
    long xmin() {
        return xmin;
    }

    CompletableFuture<Void> barrier() {
        insert(0, wal -> wal.change(34));
        var done = new CompletableFuture<Void>();
        barriers.add(new Waiter(inserted.end(), () -> done.complete(null)));
        return done;
    }

    void admit(Term admitted) {
        cluster.checker.admitted(process.node, admitted, recovered);
        term = admitted;
        process.lease.begin(admitted);
    }

    /** The term in which clients are admitted; null if they are not. */
    @Nullable
    Term term() {
        return term;
    }

    /** Runs a client's transaction, which names the watch. {@code answer} runs when the commit returns. */
    void execute(Write write, Runnable answer) {
        int transaction = inserted.transactionMax() + 1;
        int bytes = cluster.random.nextInt(cluster.random.nextInt(4) == 0 ? 24 << 10 : 200);
        insert(transaction, wal -> wal.change(bytes));
        insert(transaction, wal -> wal.message(transaction, write.watch.id() + write.number));
        openTransactions.add(() -> {
            insert(transaction, wal -> wal.commit(transaction));
            cluster.checker.committing(write, inserted);
            commits.add(new Waiter(inserted.end(), answer));
        });
        while (!openTransactions.isEmpty() && cluster.random.nextInt(3) != 0) {
            openTransactions.remove().run();
        }
    }

    /** Cuts the sessions and writes the record of a clean shutdown. */
    void beginShutdown() {
        term = null;
        process.lease.end();
        openTransactions.clear();
        commits.clear();
        checkpoint();
        folder.isShutDown = true;
    }

    boolean isAllDecided() {
        return decidedEnd >= inserted.end();
    }
}
