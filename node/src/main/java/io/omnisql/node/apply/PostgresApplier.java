package io.omnisql.node.apply;

import io.omnisql.node.gateway.AppliedResults;
import io.omnisql.node.gateway.ResultDigests;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.replica.AppliedIndex;
import io.omnisql.node.replica.Applier;
import io.omnisql.node.replica.DurableLog;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.transaction.TransactionCoordinator;
import io.omnisql.omnipaxos.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.jboss.logging.Logger;

/**
 * Executes decided entries in this node's PostgreSQL: in order, each exactly once, several in one transaction. After a local failure it
 * retries until it succeeds; it never skips an entry.
 */
public final class PostgresApplier implements Applier, AutoCloseable {
    private static final Logger LOG = Logger.getLogger(PostgresApplier.class);
    private static final Duration READY_MAX = Duration.ofSeconds(10);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofMillis(200);
    /** How often the same entry must fail before the node replaces its data. */
    private static final int DIFFERENCES_MAX = 3;

    /** So many attempts more for each node that may be first: about 20 seconds. Without a majority, nobody could write. */
    private static final int DIFFERENCES_OF_OTHERS = 10;

    private static final long PAUSE_MILLIS_MIN = 50;
    private static final long PAUSE_MILLIS_MAX = 2_000;
    private static final long LOG_READ_BYTES_MAX = 1L << 20;

    private static final ApplyStatus.State RUNNING = new ApplyStatus.State.Running();

    private final PostgresInstance postgres;
    private final Limits limits;
    private final OutcomeBuilder outcomes;
    private final ApplyQueue queue;
    private final Publication publication;
    private final DigestCheckpoints checkpoints = new DigestCheckpoints();
    private final Counters counters = new Counters();
    private final Resolutions resolutions;
    private final CommitBarrier barrier;
    private final SlowCommands slow;
    private final ApplyRun.Context context;
    private final ApplyWatch watch;
    private final Thread thread = Thread.ofPlatform().name("applier").daemon().unstarted(this::run);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile ApplyStatus.State state = new ApplyStatus.State.Starting();
    /** Index below which clients have their results. */
    private long known;

    private volatile Repair repair = new Repair(decidedIndex -> {}, () -> 0, slot -> {});

    /** How often in succession a change did not fit this node's data. */
    private int differences;

    /**
     * The applier's dependencies.
     *
     * @param appliedIndex receives the applied index, which moves back when PostgreSQL has lost commits
     * @param results receives the results of commands
     * @param vote the vote by which all members cancel a slow command
     * @param transactions runs clients' transactions on this node
     */
    public record Parts(
            PostgresInstance postgres,
            DurableLog log,
            AppliedIndex appliedIndex,
            AppliedResults results,
            CancellationVote vote,
            TransactionCoordinator transactions) {}

    /**
     * Creates an applier for a database that {@link DatabaseBootstrap} prepared. Fails if the file with this node's promises cannot be
     * read.
     */
    public PostgresApplier(Parts parts, Limits limits) throws IOException {
        DurableLog log = parts.log;
        AppliedIndex appliedIndex = parts.appliedIndex;
        AppliedResults results = parts.results;
        this.postgres = parts.postgres;
        this.limits = limits;
        this.outcomes = new OutcomeBuilder(results, limits.resultBytesMax());
        this.queue = new ApplyQueue(
                log,
                limits.applyQueueBytesMax(),
                LOG_READ_BYTES_MAX,
                () -> results.isAnyAwaited() || appliedIndex.isAwaited());
        appliedIndex.onWaiter(queue::nudge);
        this.publication = new Publication(appliedIndex);
        this.resolutions = new Resolutions(log);
        this.barrier =
                new CommitBarrier(new CommitBarrierFile(parts.vote.file()), resolutions, parts.vote.unsureBelow());
        this.slow = new SlowCommands(parts.vote, barrier, resolutions, results);
        var activity = new Activity();
        this.context = new ApplyRun.Context(
                queue,
                publication,
                results,
                checkpoints,
                activity,
                barrier,
                counters,
                parts.transactions,
                slot -> repair.compareTables.accept(slot));
        this.watch = new ApplyWatch(
                new ApplyWatch.Watched(activity, publication, counters, slow),
                () -> sessions().system(),
                PATIENCE);
    }

    /**
     * Finds and replaces data of this node that differ from those of other nodes.
     *
     * @param replaceData gets the index that the new data must have reached, and may get it several times
     * @param nodesBefore number of nodes that do it earlier if they need it, too
     * @param compareTables gets the slot of each {@link ComparisonEntry}; no later entry is applied before it returns
     */
    public record Repair(LongConsumer replaceData, IntSupplier nodesBefore, LongConsumer compareTables) {}

    /** Sets what happens when this node's data differ from the leader's. */
    public void onDifference(Repair chosen) {
        repair = chosen;
    }

    /** Starts to apply. */
    public void start() {
        postgres.addListener(new PostgresInstance.Listener() {
            @Override
            public void ready() {
                LOG.debug("PostgreSQL is ready");
            }

            @Override
            public void stopped() {
                publication.stopped();
                queue.nudge();
            }
        });
        thread.start();
        watch.start();
    }

    @Override
    public void decided(long from, List<Entry> entries) {
        resolutions.decided(from, entries); // First: the applier must know the resolutions of its next commands.
        queue.add(from, entries);
    }

    /** Answers a peer that asks this node to wait with a command's outcome until the log contains a resolution. */
    public CompletionStage<byte[]> hold(byte[] question) {
        var answer = new CompletableFuture<byte[]>();
        Thread.startVirtualThread(() -> {
            try {
                answer.complete(slow.answer(question));
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    /** The command that has been executing for long, if there is one. */
    public Optional<SlowCommand> slowCommand() {
        return barrier.slowCommand();
    }

    /**
     * Starts a vote by which all members cancel a command, for as long as this node executes it. The command's result shows whether it was
     * cancelled.
     *
     * @param anyway cancels the command even if the members changed after it was decided. Only allowed if no former member has reported
     *     the command's effect to a client
     */
    public void cancelWrite(long slot, boolean anyway) {
        slow.want(new Resolution(slot, anyway ? Resolution.Decision.CANCEL_ANYWAY : Resolution.Decision.CANCEL));
    }

    /** Digests of results, for comparison with those of the peers. */
    public ResultDigests digests() {
        return checkpoints;
    }

    /** Index below which the log is not needed any more, even after a power loss. */
    public long durableAppliedIndex() {
        return publication.durable();
    }

    /**
     * A number that changes whenever a command may have changed the catalog. It has no other meaning, and starts again after a restart.
     */
    public long catalogVersion() {
        return counters.catalogVersion();
    }

    /** The current state and progress. */
    public ApplyStatus status() {
        return new ApplyStatus(
                publication.applied(),
                publication.durable(),
                queue.decidedIndex(),
                state,
                queue.bytes(),
                counters.groupCount(),
                counters.entryCount(),
                counters.retryCount());
    }

    /** Stops after the current transaction. Cancels that transaction if it takes longer than 10 seconds. */
    @Override
    public void close() {
        closed.countDown();
        queue.close();
        barrier.close();
        watch.close();
        try {
            if (!thread.join(CLOSE_MAX)) {
                LOG.warn("The applier's last transaction did not end in time and is cancelled");
                context.activity().breakOff();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        state = new ApplyStatus.State.Stopped();
    }

    private void run() {
        long pause = PAUSE_MILLIS_MIN;
        while (isOpen()) {
            long entriesBefore = counters.entryCount();
            try {
                live();
            } catch (IOException | LocalFailureException | RuntimeException e) {
                failed(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            pause = counters.entryCount() > entriesBefore ? PAUSE_MILLIS_MIN : Math.min(2 * pause, PAUSE_MILLIS_MAX);
            pause(pause);
        }
    }

    /** Reads the ledger and applies entries until a failure. */
    private void live() throws IOException, LocalFailureException, InterruptedException {
        postgres.awaitReady(READY_MAX);
        try (ApplyRun run = ApplyRun.start(context, limits, sessions(), outcomes)) {
            ApplyPosition position = run.position();
            position.reportRecorded(known);
            known = Math.max(known, position.index());
            LOG.infof("Applying: appliedIndex=%d", position.index());
            boolean isUnderWay =
                    !(state instanceof ApplyStatus.State.Retrying) || queue.decidedIndex() <= position.index();
            while (isOpen()) {
                if (isUnderWay) {
                    state = RUNNING;
                }
                run.step();
                known = Math.max(known, position.index());
                isUnderWay = true;
            }
        }
    }

    private void failed(Exception cause) {
        if (!isOpen()) {
            return;
        }
        counters.retried();
        String reason = String.valueOf(cause.getMessage());
        if (!(state instanceof ApplyStatus.State.Retrying(String known)) || !known.equals(reason)) {
            if (cause instanceof RuntimeException) {
                LOG.errorf(cause, "Apply stopped, retrying: cause=%s", reason);
            } else {
                LOG.errorf("Apply stopped, retrying: cause=%s", reason);
            }
        }
        state = new ApplyStatus.State.Retrying(reason);
        boolean isDifferent = cause instanceof LocalFailureException failure && failure.provesDifference();
        differences = isDifferent ? differences + 1 : 0;
        int patience = DIFFERENCES_MAX + DIFFERENCES_OF_OTHERS * repair.nodesBefore.getAsInt();
        if (differences == patience) {
            LOG.warn("This node's data differ from the leader's: they will be replaced by a snapshot of another node");
        }
        if (differences >= patience) {
            repair.replaceData.accept(queue.decidedIndex());
        }
    }

    private void pause(long millis) {
        try {
            var _ = closed.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isOpen() {
        return closed.getCount() > 0;
    }

    private ApplierSessions sessions() {
        return new ApplierSessions(postgres, DatabaseBootstrap.DATABASE, outcomes);
    }
}
