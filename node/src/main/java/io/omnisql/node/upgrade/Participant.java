package io.omnisql.node.upgrade;

import io.omnisql.node.backup.Backups;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** One member in one attempt: it decides between going on, going back and deleting the old data. One thread calls {@link #next}. */
final class Participant {
    private static final Logger LOG = Logger.getLogger(Participant.class);
    private static final String REQUESTED = "an administrator asked for the rollback";

    /** How long the members wait for a silent source, which may be restarting. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

    private final UpgradeHost host;
    private final Consumer<String> progress;
    private final ForwardSteps forward;
    private long sourceHeardNanos = System.nanoTime();
    private @Nullable FirstWrite firstWrite;

    /** What an administrator has asked of this member. */
    enum Order {
        NONE,
        ROLL_BACK,
        FORCE_BACK,
        FINISH
    }

    Participant(UpgradeHost host, Consumer<String> progress) {
        this.host = host;
        this.progress = progress;
        this.forward = new ForwardSteps(host, progress);
    }

    /** Whether this member can give the attempt up by itself, because no new log can exist without its next step. */
    static boolean decidesAlone(MemberState state, long self) {
        return state.stage() == Stage.JOINED
                || (state.attempt().source() == self && !state.stage().hasReached(Stage.COMMITTED));
    }

    /** Takes the next step, and returns the state to store: the same one while the member waits. */
    MemberState next(MemberState state, Order order) throws IOException {
        MemberStates members = MemberStates.take(state, host);
        if (order == Order.FORCE_BACK) {
            return members.hasQuorum() || decidesAlone(state, host.self())
                    ? giveUp(state, REQUESTED)
                    : giveUp(
                            state.voting(Vote.ALONE),
                            "an administrator forced only member " + host.self()
                                    + " back, because no majority answered");
        }
        if (members.isGivenUp() || (members.isSuperseded() && state.stage() == Stage.JOINED)) {
            return giveUp(state, members.problem());
        }
        if (state.vote() == Vote.BACK) {
            progress.accept("waiting for a majority of the members to agree to the rollback");
            return members.isKept() ? state.voting(Vote.KEEP).because(null) : state;
        }
        String reason = order == Order.ROLL_BACK ? REQUESTED : reasonToGoBack(state, members);
        if (reason != null && decidesAlone(state, host.self())) {
            return giveUp(state, reason);
        }
        if (reason != null && state.vote() == Vote.NONE && !members.isKept()) {
            return vote(state, reason);
        }
        MemberState watched = state.stage().hasReached(Stage.STARTED) ? watchWrites(state, members) : state;
        return state.stage() == Stage.UPGRADED ? finishIfDue(watched, members, order) : goOn(watched, members);
    }

    private @Nullable String reasonToGoBack(MemberState state, MemberStates members) {
        long now = System.nanoTime();
        if (members.states().containsKey(state.attempt().source())) {
            sourceHeardNanos = now;
        }
        if (members.count(Vote.BACK) > 0) {
            return members.problem();
        }
        boolean isLost = now - sourceHeardNanos > SILENCE_MAX.toNanos()
                && !members.anyHasReached(Stage.OPEN)
                && (state.stage() == Stage.JOINED || members.canGoBack());
        return isLost ? "member " + state.attempt().source() + ", which converts the data, does not answer" : null;
    }

    private MemberState goOn(MemberState state, MemberStates members) throws IOException {
        try {
            return forward.next(state, members);
        } catch (IOException | RuntimeException e) {
            // A node that stops continues at its next start.
            if (Thread.currentThread().isInterrupted() || !decidesAlone(state, host.self())) {
                throw e;
            }
            return giveUp(state, "member " + host.self() + ": " + e.getMessage());
        }
    }

    /** The member stops first, so that its log cannot get a write after the search. */
    private MemberState vote(MemberState state, String reason) throws IOException {
        host.pause(state.attempt().configuration());
        try (var log = new StoppedLog(host.folder())) {
            boolean agrees = state.stage() == Stage.SEALED || log.isUnwritten(state);
            return agrees ? state.voting(Vote.BACK).because(reason) : state.voting(Vote.KEEP);
        }
    }

    /** The next attempt begins beyond the discarded log, so that a read replica that still has it needs a snapshot. */
    private MemberState giveUp(MemberState state, @Nullable String reason) throws IOException {
        LOG.warnf("The major upgrade is rolled back: cause=%s", reason);
        if (state.stage() == Stage.JOINED && state.attempt().source() != host.self()) {
            return state.at(Stage.REVERTED).because(reason);
        }
        progress.accept("putting the old data back");
        host.pause(state.attempt().configuration());
        if (state.stage() == Stage.CONVERTING || state.stage() == Stage.LINKED) {
            new Conversion(host, state).stop();
        }
        try (var log = new StoppedLog(host.folder())) {
            return state.at(Stage.REVERTING).because(reason).withIndexAtLeast(log.acceptedIndex());
        }
    }

    private MemberState watchWrites(MemberState state, MemberStates members) throws IOException {
        if (members.count(Vote.WRITTEN) > 0) {
            return state.vote() == Vote.FINISH ? state : state.voting(Vote.WRITTEN);
        }
        UpgradeHost.Running node = host.running().orElse(null);
        if (node == null || state.vote() != Vote.NONE) {
            return state;
        }
        if (firstWrite == null) {
            firstWrite = new FirstWrite(state);
        }
        return switch (firstWrite.search(
                node.log(), node.status().compactedIndex(), node.status().decidedIndex())) {
            case FOUND -> state.voting(Vote.WRITTEN);
            case TRIMMED -> state.voting(Vote.KEEP);
            case ABSENT, PENDING -> state;
        };
    }

    /** The old data are deleted only when no vote can need them any more. */
    private MemberState finishIfDue(MemberState state, MemberStates members, Order order) {
        boolean isWanted = order == Order.FINISH || members.isFinishing();
        boolean isKept = members.isKept() || state.vote() == Vote.WRITTEN;
        boolean hasBackup = host.running()
                .flatMap(UpgradeHost.Running::backups)
                .flatMap(Backups::summary)
                .filter(summary -> summary.lastVerifiedAt() != null && summary.problem() == null)
                .isPresent();
        if (state.attempt().isOutdatedAt(host.identity()) || (isKept && (isWanted || hasBackup))) {
            return state.at(Stage.FINISHED);
        }
        return isWanted ? state.voting(Vote.FINISH) : state;
    }
}
