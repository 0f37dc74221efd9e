package io.omnisql.node.log.replica;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Output;
import io.omnisql.omnipaxos.ProposeResult;
import io.omnisql.omnipaxos.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jboss.logging.Logger;

/**
 * Runs the protocol steps, one at a time. The thread that enqueues an input also runs the next step, unless another thread is
 * running one; that thread then processes the input. A write therefore never waits for another thread to wake up. An event loop
 * runs the step after it has handled everything that it had read. The thread {@code replica} runs the steps that are due by time.
 * It also takes over from a caller that has run {@link #STEPS_PER_CALLER} steps or would have to wait for the disk.
 */
final class StepExecutor implements Runnable {
    private static final Logger LOG = Logger.getLogger(StepExecutor.class);
    private static final int INPUTS_PER_STEP = 1_024;
    private static final int STEPS_PER_CALLER = 8;
    private static final Duration SHORT_SLEEPS_PERIOD = Duration.ofMillis(50);
    private static final Duration LAST_STEP_MAX = Duration.ofSeconds(5);

    private final ReplicaLoop.Parts parts;
    private final InputQueue inputs;
    private final FatalError fatalError;
    private final Thread thread = Thread.ofPlatform().name("replica").daemon().unstarted(this);
    private final ReentrantLock lock = new ReentrantLock();
    private final Overload overload = new Overload(System.nanoTime());
    private final RecentElections elections = new RecentElections();
    private volatile boolean stopping;
    private volatile boolean isLogBusy;
    private volatile long tokenSeen;
    private volatile Status status;
    private volatile long sleepsUntilNanos = System.nanoTime();
    private volatile long lastHeldNanos = System.nanoTime();

    // The fields below are used only while the lock is held.
    private final MessageCoalescer coalescer;
    private final OutputHandler handler;
    private final List<ReplicaInput> batch = new ArrayList<>(INPUTS_PER_STEP);
    private final ProposalBatcher held = new ProposalBatcher();
    private final Idleness idleness = new Idleness();
    private final Ticker ticker;

    StepExecutor(ReplicaLoop.Parts parts, InputQueue inputs, FatalError fatalError, ExecutorService blocking) {
        this.parts = parts;
        this.inputs = inputs;
        this.fatalError = fatalError;
        this.coalescer = new MessageCoalescer(parts.links());
        this.handler = new OutputHandler(parts, coalescer, blocking);
        this.status = parts.core().status();
        this.ticker = new Ticker(parts.tick(), System.nanoTime());
    }

    void start() {
        thread.start();
    }

    Status status() {
        return status;
    }

    boolean isOverloaded() {
        return overload.isPresent();
    }

    Elections elections() {
        return new Elections(
                parts.tick().multipliedBy(status.electionTimeoutTicks()), elections.count(System.nanoTime()));
    }

    boolean hasReportedSnapshot(Duration within) {
        return handler.hasReportedSnapshot(within);
    }

    boolean hasEnded() {
        return thread.getState() == Thread.State.TERMINATED;
    }

    /** An input was added to the queue. */
    void inputQueued(boolean isProposal) {
        if (isProposal && isLogBusy) {
            wakeInTime(); // It would only be held back until the batch is durable.
        } else {
            parts.soon().execute(this::runSteps);
        }
    }

    /** The durable token has advanced. */
    void batchIsDurable() {
        if (parts.log().hasWork()) {
            LockSupport.unpark(thread); // The log's own thread has batches to write.
        } else {
            runSteps();
        }
    }

    /** Prevents further steps and waits at most {@link #LAST_STEP_MAX} for the current one. Do not call it in a protocol step. */
    void stop() {
        stopping = true;
        thread.interrupt();
        try {
            if (lock.tryLock(LAST_STEP_MAX.toSeconds(), TimeUnit.SECONDS)) {
                lock.unlock();
            } else {
                LOG.warn("The replica is stopping, but its last protocol step is still running");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs steps until no input waits. The lock's holder checks the queue again after releasing it, so no input is missed. */
    private void runSteps() {
        boolean hasMore = false;
        for (int steps = 0; hasMore || inputs.hasMore(tokenSeen); steps++) {
            if (lock.isHeldByCurrentThread() || stopping || !lock.tryLock()) {
                return;
            }
            try {
                if (steps == STEPS_PER_CALLER || parts.log().wouldWait()) {
                    LockSupport.unpark(thread);
                    return;
                }
                hasMore = step();
            } finally {
                lock.unlock();
            }
        }
    }

    @Override
    public void run() {
        while (!stopping) {
            long restNanos = 0;
            long lastHeldNanosSeen;
            lock.lock();
            try {
                boolean hasMore = step();
                lastHeldNanosSeen = lastHeldNanos;
                if (!hasMore && !inputs.hasMore(tokenSeen)) {
                    restNanos = untilNext(System.nanoTime());
                }
            } finally {
                lock.unlock();
            }
            rest(restNanos, lastHeldNanosSeen);
        }
    }

    /**
     * How long the thread may sleep. While proposals or messages were held back recently, it sleeps no longer than a proposal may be held,
     * because an unpark costs the other thread more than a timed wake-up costs this one. Called with the lock held.
     */
    private long untilNext(long now) {
        long untilTick = ticker.dueNanos() - now;
        boolean shortSleeps = now - lastHeldNanos < SHORT_SLEEPS_PERIOD.toNanos();
        long most = shortSleeps ? Math.min(untilTick, ProposalBatcher.HOLD_MAX.toNanos()) : untilTick;
        return coalescer.untilRelease(held.untilRelease(most, now), now);
    }

    /**
     * Sleeps. An input that was added before {@code sleepsUntilNanos} was set has not woken this thread, so the method checks again
     * first.
     *
     * @param lastHeldNanosSeen the value of {@code lastHeldNanos} from which {@code nanos} was computed
     */
    private void rest(long nanos, long lastHeldNanosSeen) {
        if (nanos <= 0 || stopping) {
            return;
        }
        sleepsUntilNanos = System.nanoTime() + nanos;
        boolean isLong = nanos > ProposalBatcher.HOLD_MAX.toNanos();
        if (!inputs.hasMore(tokenSeen) && !(isLong && lastHeldNanos != lastHeldNanosSeen)) {
            LockSupport.parkNanos(this, nanos);
        }
    }

    /** Ensures that this thread wakes within {@link ProposalBatcher#HOLD_MAX}, because proposals or messages are held back. */
    private void wakeInTime() {
        long now = System.nanoTime();
        lastHeldNanos = now;
        if (sleepsUntilNanos - now > ProposalBatcher.HOLD_MAX.toNanos()) {
            sleepsUntilNanos = now;
            LockSupport.unpark(thread);
        }
    }

    /** Runs one step, with the lock held. Any exception, such as a broken invariant, stops the node. */
    private boolean step() {
        try {
            return !stopping && stepNow();
        } catch (Throwable broken) {
            if (!stopping) {
                stopping = true;
                LockSupport.unpark(thread); // The thread ends, so that health checks see that the replica has stopped.
                fatalError.stop("A protocol step failed: " + broken, broken);
            }
            return false;
        }
    }

    /** Returns whether the protocol has more output. */
    private boolean stepNow() {
        batch.clear();
        inputs.drainTo(batch, INPUTS_PER_STEP);
        long now = System.nanoTime();
        while (ticker.takeDeferred(now)) {
            parts.core().tick();
        }
        long token = inputs.durableToken();
        if (token != tokenSeen) {
            tokenSeen = token;
            handler.durable(token, parts.core());
        }
        boolean busy = handler.isLogBusy();
        held.release(busy, now, this::open);
        coalescer.release(now);
        for (ReplicaInput input : batch) {
            if (!held.hold(input, busy, now)) {
                open(input);
            }
        }
        tickIfDue(now);
        if (parts.core().hasOutput()) {
            handleOutput();
        }
        if (ticker.defer(idleness.isIdle() ? parts.core().deferrableTicks() : 0)) {
            LockSupport.unpark(thread);
        }
        isLogBusy = handler.isLogBusy();
        if (!held.isEmpty() || coalescer.isAwaited()) {
            wakeInTime();
        }
        return parts.core().hasOutput();
    }

    private void tickIfDue(long now) {
        long dueNanos = ticker.dueNanos();
        if (!ticker.takeDue(now)) {
            return;
        }
        long forDisk = Math.min(handler.takeAppendNanos(), Math.max(0, now - dueNanos)); // No lack of processor time.
        if (overload.ticked(dueNanos + forDisk, now)) {
            parts.core().setOverloaded(overload.isPresent());
            if (overload.isPresent()) {
                LOG.warn(
                        "This node lacks processor time, so it waits longer for a silent leader and for its PostgreSQL");
            } else {
                LOG.info("This node has enough processor time again");
            }
        }
        parts.core().tick();
    }

    private void handleOutput() {
        Output output = parts.core().takeOutput();
        Status before = status;
        // Reads at level leader wait for this decided index, so it must cover all that the output acknowledges.
        status = parts.core().status();
        if (status.decidedIndex() > before.decidedIndex()) {
            idleness.end();
            coalescer.decided(status);
        }
        handler.handle(output);
        reportChange(before, status);
    }

    private void open(ReplicaInput input) {
        input.action().accept(this);
    }

    /** Only for the action of an input, like {@link #receive} and {@link #append}. */
    OmniPaxos core() {
        return parts.core();
    }

    void receive(NodeId from, Message message) {
        if (message instanceof Message.ReadIndexRequest) {
            coalescer.asks(from, System.nanoTime());
        }
        parts.core().receive(from, message);
    }

    void append(Ballot ballot, long proposalId, Entry.Command command) {
        if (!(parts.core().append(ballot, proposalId, command) instanceof ProposeResult.Accepted)) {
            parts.listener().notAppended(ballot);
        }
    }

    private void reportChange(Status before, Status after) {
        boolean roleChanged = before.role() != after.role() || before.phase() != after.phase();
        boolean isReconfigured =
                before.configuration().id() != after.configuration().id();
        if (roleChanged || isReconfigured || !before.promise().equals(after.promise())) {
            LOG.infof(
                    "Role changed: node=%s role=%s phase=%s ballot=%s leader=%s decidedIndex=%d acceptedIndex=%d",
                    after.node(),
                    after.role(),
                    after.phase(),
                    after.promise(),
                    after.leader(),
                    after.decidedIndex(),
                    after.acceptedIndex());
            elections.promised(before.promise(), after.promise(), System.nanoTime());
            parts.listener().changed(after);
        }
    }
}
