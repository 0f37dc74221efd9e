package io.omnisql.node.upgrade;

import io.omnisql.postgres.server.ControlFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The transitions of {@link UpgradeMachine} within one attempt: on through the stages, back, or to the deletion of the old data. */
final class Participant {
    private static final Logger LOG = Logger.getLogger(Participant.class);
    private static final String REQUESTED = "an administrator asked for the rollback";

    /** How long the members wait for a silent source, which may be restarting. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

    /** How long the source waits for the other members to join, and to stop. */
    private static final Duration MEMBERS_MAX = Duration.ofSeconds(60);

    /** How long a follower lets its standby replay the last WAL before it stops. */
    private static final Duration REPLAY_MAX = Duration.ofSeconds(3);

    /** How long the partner waits for the member that keeps the old data, which does not answer while it starts the new log. */
    private static final Duration KEEPER_MAX = Duration.ofSeconds(10);

    private final NodeControl node;
    private final Effects effects;
    private final Consumer<String> progress;
    private long sourceHeardNanos;
    private long stageNanos;
    private @Nullable Long stopSeenNanos;

    /** When the partner has built its new data. */
    private @Nullable Long fetchedNanos;

    private @Nullable Future<?> analysis;

    /** What an administrator has asked of this member. */
    enum Order {
        NONE,
        ROLL_BACK,
        FORCE_BACK,
        FINISH
    }

    Participant(NodeControl node, Effects effects, Consumer<String> progress) {
        this.node = node;
        this.effects = effects;
        this.progress = progress;
        this.sourceHeardNanos = effects.nanos();
        this.stageNanos = sourceHeardNanos;
    }

    /** Exchanges the log and the data if that is due, and returns the state to store. It comes before any other decision. */
    static MemberState exchange(MemberState state, Effects.Folder folder) throws IOException {
        if (state.stage() == Stage.COMMITTED) {
            folder.switchToNew(state);
            return state.at(Stage.STARTED);
        }
        if (state.stage() == Stage.REVERTING) {
            folder.switchToOld();
            return state.at(Stage.REVERTED);
        }
        return state;
    }

    /** Whether this member can give the attempt up by itself, because no new log can exist without its next step. */
    static boolean decidesAlone(MemberState state, long self) {
        return state.stage() == Stage.JOINED
                || (state.attempt().source() == self && !state.stage().hasReached(Stage.COMMITTED));
    }

    /** Takes the next step, and returns the state to store: the same one while the member waits. */
    MemberState next(MemberState state, Order order) throws IOException {
        MemberStates members = MemberStates.ask(state, node.self(), effects);
        if (state.hasNewMembers(node.identity())) {
            return goOn(watchWrites(state, members), members, order);
        }
        if (order == Order.FORCE_BACK) {
            return members.hasQuorum() || decidesAlone(state, node.self())
                    ? giveUp(state, REQUESTED)
                    : giveUp(
                            state.voting(Vote.ALONE),
                            "an administrator forced only member " + node.self()
                                    + " back, because no majority answered");
        }
        if (members.isGivenUp() || (members.isSuperseded() && state.stage() == Stage.JOINED)) {
            return awaitsOldData(state, members) ? state : giveUp(state, members.problem());
        }
        if (state.vote() == Vote.BACK) {
            progress.accept("waiting for a majority of the members to agree to the rollback");
            return members.isKept() ? state.voting(Vote.KEEP).because(null) : state;
        }
        String reason = order == Order.ROLL_BACK ? REQUESTED : reasonToGoBack(state, members);
        if (reason != null && decidesAlone(state, node.self())) {
            return giveUp(state, reason);
        }
        if (reason != null && state.vote() == Vote.NONE && !members.isKept()) {
            return awaitsOldData(state, members) ? state : vote(state, reason);
        }
        MemberState watched = state.stage().hasReached(Stage.STARTED) ? watchWrites(state, members) : state;
        return goOn(watched, members, order);
    }

    /** A member that has given its old data up does not follow a rollback while its new data may be the last copy. */
    private boolean awaitsOldData(MemberState state, MemberStates members) {
        boolean waits = !decidesAlone(state, node.self())
                && effects.folder().lacksOldData()
                && !members.hasOldDataBesideSource();
        if (waits) {
            progress.accept(
                    "waiting for a member with the old data to answer, before the rollback deletes the new ones");
        }
        return waits;
    }

    private @Nullable String reasonToGoBack(MemberState state, MemberStates members) {
        long now = effects.nanos();
        long source = state.attempt().source();
        boolean answers = members.states().containsKey(source);
        if (answers) {
            sourceHeardNanos = now;
        }
        if (members.count(Vote.BACK) > 0) {
            return members.problem();
        }
        boolean isLost = answers ? !members.goesOn(source) : now - sourceHeardNanos > SILENCE_MAX.toNanos();
        if (!isLost || members.anyHasReached(Stage.OPEN) || (state.stage() != Stage.JOINED && !members.canGoBack())) {
            return null;
        }
        return "member " + source + ", which converts the data, " + (answers ? "was forced back" : "does not answer");
    }

    /** The member stops first, so that its log cannot get a write after the search. */
    private MemberState vote(MemberState state, String reason) throws IOException {
        node.pause(state.attempt().configuration());
        try (var log = effects.folder().openLog()) {
            boolean agrees = state.stage() == Stage.SEALED || log.search(state) == FirstWrite.Result.ABSENT;
            return agrees ? state.voting(Vote.BACK).because(reason) : state.voting(Vote.KEEP);
        }
    }

    /** The next attempt begins beyond the discarded log, so that a read replica that still has it needs a snapshot. */
    private MemberState giveUp(MemberState state, @Nullable String reason) throws IOException {
        LOG.warnf("The major upgrade is rolled back: cause=%s", reason);
        if (state.stage() == Stage.JOINED && state.attempt().source() != node.self()) {
            return state.at(Stage.REVERTED).because(reason);
        }
        progress.accept("putting the old data back");
        node.pause(state.attempt().configuration());
        if (state.hasNewMembers(node.identity())) { // It has learnt that since the decision.
            return state;
        }
        if (state.stage() == Stage.CONVERTING || state.stage() == Stage.LINKED) {
            effects.stopConversion(state);
        }
        try (var log = effects.folder().openLog()) {
            return state.at(Stage.REVERTING).because(reason).withIndexAtLeast(log.acceptedIndex());
        }
    }

    private MemberState watchWrites(MemberState state, MemberStates members) throws IOException {
        if (members.count(Vote.WRITTEN) > 0) {
            return state.vote() == Vote.FINISH ? state : state.voting(Vote.WRITTEN);
        }
        if (state.vote() != Vote.NONE) {
            return state;
        }
        return switch (effects.searchDecided(state)) {
            case FOUND -> state.voting(Vote.WRITTEN);
            case TRIMMED -> state.voting(Vote.KEEP);
            case ABSENT, PENDING -> state;
        };
    }

    private MemberState goOn(MemberState state, MemberStates members, Order order) throws IOException {
        boolean isSource = state.attempt().source() == node.self();
        try {
            return switch (state.stage()) {
                case JOINED -> isSource ? stopWrites(state, members) : awaitStop(state, members);
                case SEALED -> isSource ? releaseData(state, members) : awaitCommit(state, members);
                case CONVERTING -> link(state);
                case LINKED -> state.committed(state.index() + 1, effects.complete(state));
                case STARTED -> awaitData(state);
                case OPEN -> analyze(state, members);
                case UPGRADED -> finishIfDue(state, members, order);
                case COMMITTED, FINISHED, REVERTING, REVERTED -> state;
            };
        } catch (IOException | RuntimeException e) {
            // A node that stops continues at its next start.
            if (effects.isEnding() || !decidesAlone(state, node.self())) {
                throw e;
            }
            return giveUp(state, "member " + node.self() + ": " + e.getMessage());
        }
    }

    private MemberState stopWrites(MemberState state, MemberStates members) throws IOException {
        if (!members.before(Stage.JOINED).isEmpty()) {
            return waitFor("the members " + members.before(Stage.JOINED) + " to join", state);
        }
        if (!isPrimary()) {
            return waitFor("the primary at member " + node.self(), state);
        }
        effects.stopWrites(state.attempt(), progress);
        return seal(state);
    }

    private MemberState awaitStop(MemberState state, MemberStates members) throws IOException {
        progress.accept("waiting for member " + state.attempt().source() + " to stop the writes");
        return members.anyHasReached(Stage.SEALED) && !awaitsReplay(members) ? seal(state) : state;
    }

    /** Only data that have replayed all WAL can be linked. All followers wait, because the last entry may need an election. */
    private boolean awaitsReplay(MemberStates members) {
        stopSeenNanos = Objects.requireNonNullElseGet(stopSeenNanos, effects::nanos);
        long replayed =
                effects.observe().map(Effects.Observation::appliedRecord).orElse(Long.MAX_VALUE);
        return effects.nanos() - stopSeenNanos < REPLAY_MAX.toNanos()
                && members.find(member ->
                                member.oldLog() != null && member.oldLog().lastRecord() > replayed)
                        .isPresent();
    }

    private MemberState seal(MemberState state) throws IOException {
        progress.accept("stopping PostgreSQL");
        node.pause(state.attempt().configuration());
        stageNanos = effects.nanos();
        try (var log = effects.folder().openLog()) {
            return state.sealed(log.end(state)).withIndexAtLeast(log.acceptedIndex());
        }
    }

    /** The source goes on only if its data have all WAL that any member has accepted. */
    private MemberState releaseData(MemberState state, MemberStates members) throws IOException {
        if (!members.before(Stage.SEALED).isEmpty()) {
            return waitFor("the members " + members.before(Stage.SEALED) + " to stop", state);
        }
        ControlFile control = effects.folder().control();
        MemberState.LogEnd own = Objects.requireNonNull(state.oldLog());
        if (!control.isShutDown() || !own.hasData()) {
            throw new IOException("the primary did not shut down cleanly");
        }
        MemberState next = state.at(Stage.CONVERTING);
        int completeCopies = 0;
        for (MemberState member : members.states().values()) {
            MemberState.LogEnd end = Objects.requireNonNull(member.oldLog());
            if (end.configurationId() != state.attempt().configuration().id()
                    || end.timeline() != control.checkpointTimeline()
                    || end.lastRecord() > control.checkpoint()) {
                throw new IOException("the leader or the members changed while the cluster stopped");
            }
            completeCopies += end.equals(own) ? 1 : 0;
            next = next.withIndexAtLeast(member.index());
        }
        progress.accept("keeping the old data for a rollback");
        if (completeCopies > 2 && own.lastRecord() == control.checkpoint()) {
            effects.folder().markSharedData();
        }
        effects.folder().releaseData(completeCopies == 1);
        return next;
    }

    private MemberState link(MemberState state) throws IOException {
        progress.accept("running pg_upgrade");
        effects.link(state);
        progress.accept("preparing the new data");
        return state.at(Stage.LINKED);
    }

    private MemberState awaitCommit(MemberState state, MemberStates members) {
        progress.accept("waiting for member " + state.attempt().source() + " to convert its data");
        MemberState committed = members.find(member -> member.stage().hasReached(Stage.COMMITTED))
                .map(member -> state.committed(member.index(), member.hasSlots()))
                .orElse(null);
        if (committed == null) {
            return state;
        }
        Long fetched = fetchedNanos;
        if (fetched == null) {
            return state.attempt().isPartner(node.self()) && fetchDifference(state) ? state : committed;
        }
        // It decides in a later step than that of the download, by fresh answers.
        if (members.hasSpareOldData(node.self())) {
            LOG.info("This member uses its files for the new version");
            return committed.withoutOldData();
        }
        if (!members.haveAllAnswered() && effects.nanos() - fetched < KEEPER_MAX.toNanos()) {
            return state;
        }
        LOG.warn("This member must copy the whole database: cause=no other follower answers that it has the old data");
        return committed;
    }

    private boolean fetchDifference(MemberState state) {
        if (!hasReplayed(state)) {
            LOG.warn("This member must copy the whole database: cause=it has not replayed all WAL");
            return false;
        }
        progress.accept("fetching the files that the conversion has changed");
        fetchedNanos = effects.fetchDifference(state) ? effects.nanos() : null;
        return fetchedNanos != null;
    }

    private boolean hasReplayed(MemberState state) {
        MemberState.LogEnd end = Objects.requireNonNull(state.oldLog());
        try {
            return end.hasData() && effects.folder().control().checkpoint() == end.lastRecord();
        } catch (IOException unreadable) {
            return false; // A snapshot needs no old data.
        }
    }

    private MemberState awaitData(MemberState state) {
        Effects.Observation seen = effects.observe().orElse(null);
        if (seen == null) {
            return state;
        }
        progress.accept("copying the new data, " + (seen.copiedBytes() >> 20) + " MiB so far");
        return seen.isPrimary() || seen.follows() ? state.at(Stage.OPEN) : state;
    }

    /** The leader ends the stage, when all members that answer and go on have the data. */
    private MemberState analyze(MemberState state, MemberStates members) {
        if (members.anyHasReached(Stage.UPGRADED) || state.hasNewMembers(node.identity())) {
            return state.at(Stage.UPGRADED);
        }
        if (analysis == null && isPrimary()) {
            analysis = effects.analyze();
        }
        if (analysis == null || !analysis.isDone()) {
            progress.accept("clients work again; the leader runs ANALYZE");
            return state;
        }
        List<Long> copying =
                members.before(Stage.OPEN).stream().filter(members::goesOn).toList();
        progress.accept("clients work again; waiting for the members " + copying + " to get the new data and slots");
        return copying.isEmpty() ? state.at(Stage.UPGRADED) : state;
    }

    /** The old data are deleted only when no vote can need them any more. */
    private MemberState finishIfDue(MemberState state, MemberStates members, Order order) throws IOException {
        effects.folder().withdrawDifference();
        boolean isWanted = order == Order.FINISH || members.isFinishing();
        boolean isKept = members.isKept() || state.vote() == Vote.WRITTEN;
        boolean hasBackup = effects.observe()
                .flatMap(Effects.Observation::backups)
                .filter(summary -> summary.lastVerifiedAt() != null && summary.problem() == null)
                .isPresent();
        if (state.hasNewMembers(node.identity()) || (isKept && (isWanted || hasBackup))) {
            return state.at(Stage.FINISHED);
        }
        return isWanted ? state.voting(Vote.FINISH) : state;
    }

    private boolean isPrimary() {
        return effects.observe().filter(Effects.Observation::isPrimary).isPresent();
    }

    private MemberState waitFor(String what, MemberState state) throws IOException {
        if (effects.nanos() - stageNanos > MEMBERS_MAX.toNanos()) {
            throw new IOException("waited " + MEMBERS_MAX.toSeconds() + " s for " + what);
        }
        progress.accept("waiting for " + what);
        return state;
    }
}
