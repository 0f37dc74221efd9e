package io.omnisql.node.upgrade;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.node.cluster.membership.ReaderId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decides this node's part in major upgrades. It has no thread, clock, file or socket, so that a simulator can run it. Each step is stored
 * before the other members can see it, so the node may be killed at any time.
 *
 * <p>One thread calls {@link #step}; any thread may call the other methods.
 */
final class UpgradeMachine {
    private static final Logger LOG = Logger.getLogger(UpgradeMachine.class);
    private static final Duration BUSY_PAUSE = Duration.ofMillis(150);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final NodeControl node;
    private final Effects effects;
    private final AtomicReference<Participant.Order> order = new AtomicReference<>(Participant.Order.NONE);
    private final AtomicReference<@Nullable Attempt> invitation = new AtomicReference<>();
    private volatile @Nullable ClusterCheck check;
    private volatile String detail = "";
    private volatile List<String> leftovers = List.of();
    private Participant participant;

    /** A state whose write has failed. The disk may have it all the same, so the member must not act on the one before. */
    private @Nullable MemberState unsaved;

    /** The members of a read replica that has no contact with them. */
    private @Nullable ClusterMembership lost;

    UpgradeMachine(NodeControl node, Effects effects) {
        this.node = node;
        this.effects = effects;
        this.participant = new Participant(node, effects, this::show);
    }

    Optional<MemberState> state() {
        return effects.stored().filter(state -> state.attempt().includes(node.identity()));
    }

    /** The state, unless its attempt is over. */
    Optional<MemberState> openState() {
        return state().filter(state -> !state.stage().isFinal());
    }

    List<String> leftovers() {
        return leftovers;
    }

    void begin(ClusterCheck requested) {
        detail = "checking the members and the data";
        check = requested;
        effects.wake();
    }

    void order(Participant.Order next) {
        order.set(next);
        effects.wake();
    }

    /** What this node knows. Does not block. */
    UpgradeStatus status() {
        // In this order, because a step clears these two after it has stored their result.
        ClusterCheck checked = check;
        Participant.Order pending = order.get();
        MemberState state = state().orElse(null);
        int version = node.installation().version().major();
        long number = state == null ? 0 : state.attempt().number();
        if (checked != null) {
            return new UpgradeStatus(
                    checked.phase(),
                    version,
                    checked.attempt().target().version().major(),
                    number,
                    checked.phase().isRunning() ? detail : "",
                    checked.problems(),
                    effects.forecast(checked.attempt()),
                    false);
        }
        if (state == null) {
            return new UpgradeStatus(UpgradeStatus.Phase.NONE, version, 0, 0, "", List.of(), List.of(), false);
        }
        boolean isOpen = !state.stage().isFinal();
        boolean goesBack = state.vote() == Vote.BACK
                || pending == Participant.Order.ROLL_BACK
                || pending == Participant.Order.FORCE_BACK;
        UpgradeStatus.Phase phase = isOpen && goesBack ? UpgradeStatus.Phase.ROLLING_BACK : state.stage().phase;
        return new UpgradeStatus(
                phase,
                version,
                state.attempt().target().version().major(),
                number,
                phase.isRunning() ? detail : "",
                state.problem() == null ? List.of() : List.of(state.problem()),
                state.stage().isGivenUp() ? List.of() : leftovers,
                isOpen && state.vote() == Vote.NONE);
    }

    Question.Answer answer(Question question) {
        Attempt attempt = question.attempt();
        List<String> problems = null;
        if (attempt != null && (openState().isPresent() || !attempt.includes(node.identity()))) {
            problems = List.of("its last upgrade is not finished");
        } else if (attempt != null && question.majorUpgrade() == Question.Kind.CHECK) {
            problems = effects.check(attempt);
        } else if (attempt != null) {
            invitation.set(attempt);
            effects.wake();
        }
        return new Question.Answer(node.identity().incarnation(), node.installation(), state().orElse(null), problems);
    }

    /** Takes the next action, which may last as long as pg_upgrade. Returns the time until the next call. */
    Duration step() {
        try {
            Optional<MemberState> before = state();
            leftovers = effects.folder().warnings();
            if (!node.identity().belongs()) {
                node.resume();
            } else if (ReaderId.is(node.self())) {
                followMembers();
            } else {
                takePart();
            }
            return !state().equals(before) ? Duration.ZERO : status().phase().isRunning() ? BUSY_PAUSE : PAUSE;
        } catch (IOException | RuntimeException e) {
            String failure = "a step has failed and is repeated: " + e.getMessage();
            if (!effects.isEnding() && !failure.equals(detail)) {
                LOG.error("A step of the major upgrade failed, retrying", e);
            }
            show(failure);
            return PAUSE;
        }
    }

    private void takePart() throws IOException {
        if (unsaved != null && unsaved.attempt().includes(node.identity())) {
            effects.store(unsaved);
        }
        unsaved = null;
        MemberState stored = effects.stored().orElse(null);
        if (stored != null) {
            store(stored, Participant.exchange(stored, effects.folder()));
        }
        pauseOrResume();
        Participant.Order ordered = order.get();
        MemberState state = openState().orElse(null);
        if (state == null) {
            awaitAttempt();
        } else {
            store(state, participant.next(state, ordered));
        }
        order.compareAndSet(ordered, Participant.Order.NONE);
    }

    private void store(MemberState before, MemberState next) throws IOException {
        if (!next.equals(before) && !effects.isEnding()) {
            unsaved = next;
            effects.store(next);
            unsaved = null;
        }
    }

    /** Lets the components run exactly if the stored state allows that. */
    void pauseOrResume() throws IOException {
        Optional<MemberState> stopped = state().filter(state -> !state.mayRun());
        if (stopped.isPresent()) {
            node.pause(stopped.get().attempt().configuration());
        } else {
            node.resume();
        }
    }

    private void awaitAttempt() throws IOException {
        if (effects.stored().isPresent()) {
            effects.folder().deletePrevious();
        }
        Attempt invited = invitation.getAndSet(null);
        ClusterCheck requested = check;
        if (invited != null) {
            join(invited);
        } else if (requested != null && requested.phase().isRunning()) {
            ClusterCheck result = requested.poll(effects);
            if (result.phase() == UpgradeStatus.Phase.CHECKED && !result.isCheckOnly()) {
                join(result.attempt());
            } else {
                result.problems().forEach(problem -> LOG.warnf("The major upgrade is refused: cause=%s", problem));
                check = result;
            }
        }
    }

    /** A late invitation must not begin an attempt a second time. */
    private void join(Attempt attempt) throws IOException {
        if (state().filter(last -> last.attempt().number() >= attempt.number()).isEmpty()) {
            long index = state().map(MemberState::index).orElse(0L);
            participant = new Participant(node, effects, this::show);
            effects.store(
                    new MemberState(attempt, node.installation(), Stage.JOINED, Vote.NONE, index, null, false, null));
        }
        check = null;
    }

    /** A read replica that lacks the programs of its members stays stopped, because its data get no more writes. */
    private void followMembers() throws IOException {
        effects.observe().ifPresent(seen -> lost = seen.hasContact() ? null : seen.members());
        ClusterMembership members = lost;
        Installation wanted = members == null ? null : installationOf(members).orElse(null);
        if (members == null || wanted == null) {
            return;
        }
        if (wanted.version() != node.installation().version()) {
            node.pause(members);
            effects.rejoinWith(wanted);
        }
        node.resume();
    }

    /** The replica waits until clients are admitted, so that its snapshot does not prolong their pause. */
    private Optional<Installation> installationOf(ClusterMembership members) {
        return members.members().stream()
                .flatMap(member -> Question.STATE.ask(member, effects).stream())
                .filter(answer -> answer.state() != null
                        && answer.state().vote() != Vote.ALONE
                        && (answer.state().stage().hasReached(Stage.OPEN)
                                || answer.state().stage().isFinal()))
                .map(Question.Answer::installation)
                .findFirst();
    }

    private void show(String text) {
        detail = text;
        node.showStatus("Major upgrade: " + text);
    }
}
