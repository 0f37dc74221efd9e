package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.LogWrite;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Output;
import io.omnisql.omnipaxos.Settings;
import io.omnisql.omnipaxos.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A single-node group with a simulated disk and a stopped clock. */
class StepExecutorTest {
    private static final NodeId SELF = new NodeId(1);
    private static final Duration NO_TICK = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Throwable> broken = new CompletableFuture<>();
    private final ReplicaLoop loop = new ReplicaLoop(1_000_000, 256L << 20, (reason, cause) -> broken.complete(cause));
    private final Disk disk = new Disk();
    private volatile Executor soonest = Runnable::run;
    private final Client client = new Client();
    private final Queue<Ballot> refused = new ConcurrentLinkedQueue<>();
    private final AtomicLong durableIndex = new AtomicLong();
    private final CompletableFuture<Status> statusAtDecision = new CompletableFuture<>();

    /** Records the writes and their threads. */
    private final class Disk implements DurableLog {
        private final List<Append> appends = new ArrayList<>();
        volatile boolean acknowledges = true;
        volatile boolean wouldWait;

        record Append(Thread by, long token, int entries) {}

        @Override
        public synchronized void append(long token, List<LogWrite> writes) {
            int entries = writes.stream()
                    .mapToInt(write ->
                            write instanceof LogWrite.AppendEntries(var _, List<Entry> added) ? added.size() : 0)
                    .sum();
            if (entries > 0) {
                appends.add(new Append(Thread.currentThread(), token, entries));
            }
            if (acknowledges) {
                Thread.ofVirtual().start(() -> loop.durable(token));
            }
        }

        synchronized List<Append> appends() {
            return List.copyOf(appends);
        }

        @Override
        public boolean wouldWait() {
            return wouldWait;
        }

        @Override
        public boolean hasWork() {
            return false;
        }

        @Override
        public List<Entry> read(long from, long until, long bytesMax) {
            return List.of();
        }

        @Override
        public void close() {}
    }

    /** Receives outcomes, and records whether two steps overlap. */
    private final class Client implements ReplicaListener {
        final AtomicInteger inside = new AtomicInteger();
        final AtomicLong reads = new AtomicLong();
        volatile int overlaps;
        final AtomicLong readsToFollow = new AtomicLong();
        volatile @Nullable RuntimeException thrown;

        @Override
        public void snapshotRequired(NodeId sender, long minimumIndex) {}

        @Override
        public void read(Output.ReadOutcome outcome) {
            if (inside.incrementAndGet() != 1) {
                overlaps = 1;
            }
            RuntimeException failure = thrown;
            if (failure != null) {
                throw failure;
            }
            reads.incrementAndGet();
            if (readsToFollow.getAndDecrement() > 0) {
                loop.requestReadIndex(outcome.readId() + 1);
            }
            inside.decrementAndGet();
        }

        @Override
        public void notAppended(Ballot ballot) {
            refused.add(ballot);
        }

        @Override
        public void changed(Status status) {}
    }

    @BeforeEach
    void becomeLeader() {
        var core = new OmniPaxos(
                SELF,
                ConfigurationState.initial(Configuration.ofMajorities(1, List.of(SELF))),
                Settings.defaults(),
                DurableState.empty(1));
        core.tryBecomeLeader();
        loop.start(new ReplicaLoop.Parts(
                core, disk, (to, message) -> {}, new Decisions(), client, task -> soonest.execute(task), NO_TICK));

        await().atMost(TIMEOUT).until(() -> {
            Status status = loop.status();
            return status != null && status.isLeading() && status.phase() == Status.Phase.ACCEPT;
        });
        await("the thread is idle")
                .atMost(TIMEOUT)
                .until(() -> replicaThread().getState() == Thread.State.TIMED_WAITING);
    }

    private final class Decisions implements Applier {
        @Override
        public void decided(long from, List<Entry> entries) {
            statusAtDecision.complete(Objects.requireNonNull(loop.status()));
        }

        @Override
        public void durable(long index) {
            durableIndex.accumulateAndGet(index, Math::max);
        }
    }

    private static Thread replicaThread() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("replica") && thread.isAlive())
                .reduce((earlier, later) -> later.threadId() > earlier.threadId() ? later : earlier)
                .orElseThrow();
    }

    @AfterEach
    void close() {
        loop.close();
    }

    private void propose(long id) {
        assertThat(loop.append(
                        Objects.requireNonNull(loop.status()).promise(), new Entry.Command(new byte[] {(byte) id})))
                .isTrue();
    }

    private void awaitAppends(int count) {
        await().atMost(TIMEOUT).until(() -> disk.appends().size() >= count);
    }

    @Test
    void entryCountsAsDurableOnlyAfterItsBatch() {
        disk.acknowledges = false;
        propose(1);
        awaitAppends(1);
        assertThat(durableIndex).hasValue(0);

        loop.durable(disk.appends().getFirst().token());

        await().atMost(TIMEOUT).until(() -> durableIndex.get() == 1);
    }

    @Test
    void entryOfAnotherBallotIsRefused() {
        var other = new Ballot(1, 99, 0, 1);

        assertThat(loop.append(other, new Entry.Command(new byte[1]))).isTrue();

        await().atMost(TIMEOUT).until(() -> refused.contains(other));
        assertThat(disk.appends()).isEmpty();
    }

    /** Otherwise a read at level leader could miss a write that was already acknowledged. */
    @Test
    void statusShowsADecisionBeforeTheApplierGetsIt() {
        propose(1);

        assertThat(statusAtDecision.thenApply(Status::decidedIndex))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(1L);
    }

    @Test
    void threadThatQueuesAnInputRunsTheStep() {
        propose(1);

        assertThat(disk.appends()).extracting(Disk.Append::by).containsExactly(Thread.currentThread());
    }

    @Test
    void inputsQueuedTogetherShareAStep() {
        List<Runnable> later = new ArrayList<>();
        soonest = later::add;

        propose(1);
        propose(2);
        propose(3);
        assertThat(disk.appends()).isEmpty();
        later.forEach(Runnable::run);

        assertThat(disk.appends()).extracting(Disk.Append::entries).containsExactly(3);
    }

    @Test
    void proposalsShareABatchWhileTheLogIsBusy() {
        disk.acknowledges = false;
        LongStream.rangeClosed(1, 500).forEach(this::propose);

        await().atMost(TIMEOUT)
                .until(() ->
                        disk.appends().stream().mapToInt(Disk.Append::entries).sum() == 500);
        assertThat(disk.appends()).as("about one batch for each millisecond").hasSizeLessThan(250);
    }

    @Test
    void slowDiskDoesNotBlockCallers() {
        disk.acknowledges = false;
        propose(1);
        propose(2);

        awaitAppends(2);
        assertThat(disk.appends()).extracting(Disk.Append::entries).containsExactly(1, 1);
    }

    @Test
    void threadThatQueuesAnInputDoesNotWaitForTheDisk() {
        disk.wouldWait = true;

        propose(1);

        awaitAppends(1);
        assertThat(disk.appends().getFirst().by().getName()).isEqualTo("replica");
    }

    @Test
    void inputsDuringAStepAreHandledAfterIt() {
        client.readsToFollow.set(1_000);

        loop.requestReadIndex(1);

        await().atMost(TIMEOUT).until(() -> client.reads.get() == 1_001);
    }

    @Test
    void stepsNeverOverlapAndHandleAllInputs() throws InterruptedException {
        int callers = 8;
        int each = 20_000;
        List<Thread> threads = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            long first = (long) caller * each;
            threads.add(Thread.ofPlatform().start(() -> {
                for (long id = first; id < first + each; id++) {
                    loop.requestReadIndex(id);
                    if (id % 16 == 0) {
                        propose(id);
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            assertThat(thread.join(TIMEOUT)).isTrue();
        }

        await().atMost(TIMEOUT).until(() -> client.reads.get() == (long) callers * each);
        assertThat(client.overlaps).isZero();
        int proposed = callers * each / 16;
        await().atMost(TIMEOUT)
                .until(() ->
                        disk.appends().stream().mapToInt(Disk.Append::entries).sum() == proposed);
    }

    @Test
    void exceptionInAStepStopsTheNode() throws Exception {
        var invariant = new IllegalStateException("broken on purpose");
        client.thrown = invariant;

        loop.requestReadIndex(1);
        loop.requestReadIndex(2);

        assertThat(broken.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isSameAs(invariant);
        assertThat(client.reads).hasValue(0);
        await("the thread's end").atMost(TIMEOUT).until(loop::hasEnded);
    }

    @Test
    void noStepStartsAfterClose() {
        loop.close();

        propose(1);

        assertThat(disk.appends()).isEmpty();
    }
}
