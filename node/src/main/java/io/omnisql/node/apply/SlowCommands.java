package io.omnisql.node.apply;

import io.omnisql.node.apply.CommitBarrier.Answer;
import io.omnisql.node.apply.Resolution.Decision;
import io.omnisql.node.gateway.AppliedResults;
import io.omnisql.node.gateway.PeerCalls;
import io.omnisql.node.sql.RequestId;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Makes all nodes cancel a command that takes too long, or none. Asks every member to wait at the command's slot. When all have agreed,
 * proposes the resolution that cancels the command. If this node has executed a command and waits for a resolution, proposes the opposite
 * one. Repeats this as long as the applier works at the slot. Called by the thread of {@link ApplyWatch}, except where noted.
 */
final class SlowCommands {
    private static final Logger LOG = Logger.getLogger(SlowCommands.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** How long the applier retries a command that PostgreSQL rejects, before the vote starts. */
    private static final Duration FAILING_MAX = Duration.ofSeconds(3);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private final CancellationVote vote;
    private final CommitBarrier barrier;
    private final Resolutions resolutions;
    private final AppliedResults results;
    private volatile @Nullable Resolution wanted;
    private long triedNanos = System.nanoTime() - PAUSE.toNanos();
    private @Nullable Long reported;

    SlowCommands(CancellationVote vote, CommitBarrier barrier, Resolutions resolutions, AppliedResults results) {
        this.results = results;
        this.vote = vote;
        this.barrier = barrier;
        this.resolutions = resolutions;
    }

    /** Requests that a command is cancelled. Any thread. */
    void want(Resolution resolution) {
        wanted = resolution;
    }

    /** This node's answer to a peer that asks it to wait at a slot. Blocks on the disk; any thread. */
    byte[] answer(byte[] question) throws IOException {
        return barrier.hold(ByteBuffer.wrap(question).getLong()).encode();
    }

    /** Whether the statement that the applier executes now must be cancelled. */
    boolean mustStop() {
        Long slot = barrier.worksFor(Duration.ZERO);
        return slot != null && (barrier.isTooLongTogether() || barrier.isCancelled(slot));
    }

    /** Takes the next step, if one is due. */
    void check() {
        try {
            act();
        } catch (IOException e) {
            LOG.warnf("The commit barrier could not be stored: cause=%s", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("The check for slow commands failed and is repeated", e); // The thread must continue.
        }
    }

    private void act() throws IOException {
        barrier.mark();
        barrier.check();
        long now = System.nanoTime();
        if (now - triedNanos < PAUSE.toNanos()) {
            return;
        }
        Long executed = barrier.waitsAt();
        Resolution next = due();
        if (executed != null) {
            triedNanos = now;
            propose(new Resolution(executed, Decision.CONTINUE));
        } else if (next != null && resolutions.cancels(next.slot()) == null) {
            triedNanos = now;
            ask(next);
        }
    }

    /** The resolution that this node wants, or null. */
    private @Nullable Resolution due() {
        Long slot = barrier.worksFor(CommitBarrier.LONG);
        Resolution order = wanted;
        if (slot != null && order != null && order.slot() == slot) {
            return order;
        }
        RequestId request = barrier.request();
        if (slot != null && request != null && results.isCancelled(request)) {
            return new Resolution(slot, Decision.CANCEL);
        }
        Failure failure = barrier.failure();
        boolean mayFailEverywhere = failure != null && ApplyError.mayBeCausedByTheCommand(failure.sqlState());
        Long tooLong = barrier.worksFor(mayFailEverywhere ? FAILING_MAX : vote.executionMax());
        return tooLong == null ? null : new Resolution(tooLong, Decision.CANCEL);
    }

    private void ask(Resolution resolution) throws IOException {
        long slot = resolution.slot();
        if (!Long.valueOf(slot).equals(reported)) {
            reported = slot;
            LOG.warnf("A command takes too long, asking all members to cancel it: slot=%d", slot);
        }
        Answer own = barrier.hold(slot);
        if (own != Answer.HELD) {
            LOG.debugf("The command at slot %d cannot be cancelled now: this node's answer is %s", slot, own);
            return;
        }
        byte[] question = ByteBuffer.allocate(Long.BYTES).putLong(slot).array();
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (NodeId member : vote.others().get()) {
            answers.add(vote.peers()
                    .call(member, PeerCalls.Kind.HOLD, question, ANSWER_MAX)
                    .toCompletableFuture());
        }
        CompletionStage<Void> all = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
        var _ = all.whenComplete((none, failure) -> {
            if (failure != null) {
                LOG.debugf("Not every member answers about slot %d: %s", slot, failure.getMessage());
            } else if (answers.stream().allMatch(answer -> Answer.HELD.is(answer.resultNow()))) {
                propose(resolution);
            }
        });
    }

    private void propose(Resolution resolution) {
        boolean isTaken = vote.propose().test(new Entry.Command(resolution.encode()));
        LOG.infof(
                "Resolution proposed: slot=%d decision=%s accepted=%s",
                resolution.slot(), resolution.decision(), isTaken);
    }
}
