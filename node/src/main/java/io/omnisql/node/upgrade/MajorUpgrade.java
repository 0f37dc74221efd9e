package io.omnisql.node.upgrade;

import io.omnisql.admin.UpgradeStatus;
import io.omnisql.base.health.Warning;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.ReaderId;
import io.omnisql.node.cluster.transport.DiscoveryService;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in major upgrades. Its thread takes one step at a time, and stores each before the other members can see it. So the node
 * may be killed at any time. Thread-safe.
 */
public final class MajorUpgrade implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(MajorUpgrade.class);
    private static final Duration BUSY_PAUSE = Duration.ofMillis(150);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final UpgradeHost host;
    private final UpgradeFile file;
    private final MemberCheck ownCheck;
    private final ReaderUpgrade reader;
    private final Thread thread =
            Thread.ofPlatform().name("major-upgrade").daemon().unstarted(this::run);
    private final AtomicReference<Participant.Order> order = new AtomicReference<>(Participant.Order.NONE);
    private final AtomicReference<@Nullable Attempt> invitation = new AtomicReference<>();
    private volatile @Nullable ClusterCheck check;
    private volatile String detail = "";
    private volatile List<String> leftovers = List.of();
    private volatile boolean isClosed;
    private Participant participant; // Only the thread uses it.

    /** Does nothing before {@link #start}. */
    public MajorUpgrade(UpgradeHost host, UpgradeFile file) {
        this.host = host;
        this.file = file;
        this.ownCheck = new MemberCheck(host);
        this.reader = new ReaderUpgrade(host, file);
        this.participant = new Participant(host, this::show);
    }

    /** Starts the node, unless an upgrade keeps it stopped, and continues that upgrade. */
    public void start() throws IOException {
        followState();
        thread.start();
    }

    /** The member that has the only data when the new log begins; empty without such a log. */
    public Optional<Long> firstLeader() {
        return state().filter(state -> state.stage().hasReached(Stage.STARTED))
                .map(state -> state.attempt().source());
    }

    /** The member to which this one should leave the primary now, because only that has the last writes or the logical slots. */
    public Optional<NodeId> preferredLeader() {
        return state().filter(
                        state -> state.stage() == Stage.JOINED || (state.stage() == Stage.STARTED && state.hasSlots()))
                .map(state -> new NodeId(state.attempt().source()));
    }

    Optional<MemberState> state() {
        return file.state().filter(state -> state.attempt().includes(host.identity()));
    }

    /** The state, unless its attempt is over. */
    Optional<MemberState> openState() {
        return state().filter(state -> !state.stage().isFinal());
    }

    void begin(ClusterCheck requested) {
        detail = "checking the members and the data";
        check = requested;
        LockSupport.unpark(thread);
    }

    void order(Participant.Order next) {
        order.set(next);
        LockSupport.unpark(thread);
    }

    /** What this node knows. Does not block. */
    public UpgradeStatus status() {
        // In this order, because the thread clears these two after it has stored their result.
        ClusterCheck checked = check;
        Participant.Order pending = order.get();
        MemberState state = state().orElse(null);
        int version = host.installation().version().major();
        long number = state == null ? 0 : state.attempt().number();
        if (checked != null) {
            return new UpgradeStatus(
                    checked.phase(),
                    version,
                    checked.attempt().target().version().major(),
                    number,
                    checked.phase().isRunning() ? detail : "",
                    checked.problems(),
                    ownCheck.warnings(checked.attempt()),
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

    /** One warning while the last conversion has left work to a person. Does not block. */
    public List<Warning> warnings() {
        return leftovers.isEmpty()
                ? List.of()
                : List.of(new Warning(
                        "upgrade_incomplete",
                        "The major upgrade has left work to do. 'omnisql upgrade status' at this node lists it,"
                                + " until 'omnisql upgrade finish'"));
    }

    /** Ends a running check, and waits for that. Call it before the data folder is moved. */
    public void cancelCheck() throws IOException {
        ownCheck.cancel();
    }

    /** A handler that answers the questions about upgrades, and passes all other requests on. */
    public DiscoveryService.Handler answering(DiscoveryService.Handler others) {
        return request -> Question.isOne(request)
                ? Json.write(answer(Json.read(request, Question.class)))
                : others.answer(request);
    }

    private Question.Answer answer(Question question) {
        Attempt attempt = question.attempt();
        List<String> problems = null;
        if (attempt != null && (openState().isPresent() || !attempt.includes(host.identity()))) {
            problems = List.of("its last upgrade is not finished");
        } else if (attempt != null && question.majorUpgrade() == Question.Kind.CHECK) {
            problems = ownCheck.poll(attempt);
        } else if (attempt != null) {
            invitation.set(attempt);
            LockSupport.unpark(thread);
        }
        return new Question.Answer(host.identity().incarnation(), host.installation(), state().orElse(null), problems);
    }

    private void run() {
        while (!isClosed) {
            Duration pause = PAUSE;
            try {
                Optional<MemberState> before = state();
                step();
                pause = !state().equals(before)
                        ? Duration.ZERO
                        : status().phase().isRunning() ? BUSY_PAUSE : PAUSE;
            } catch (IOException | RuntimeException e) {
                String failure = "a step has failed and is repeated: " + e.getMessage();
                if (!isClosed && !failure.equals(detail)) {
                    LOG.error("A step of the major upgrade failed, retrying", e);
                }
                show(failure);
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private void step() throws IOException {
        leftovers = new UpgradeFolder(host.folder()).warnings();
        if (!host.identity().belongs()) {
            host.resume();
        } else if (ReaderId.is(host.self())) {
            reader.step();
        } else {
            file.completeExchange();
            followState();
            Participant.Order ordered = order.get();
            MemberState state = openState().orElse(null);
            if (state == null) {
                awaitAttempt();
            } else {
                store(state, participant.next(state, ordered));
            }
            order.compareAndSet(ordered, Participant.Order.NONE);
        }
    }

    private void store(MemberState before, MemberState next) throws IOException {
        if (!next.equals(before) && !isClosed) {
            file.write(next);
        }
    }

    private void followState() throws IOException {
        Optional<MemberState> stopped = state().filter(state -> !state.mayRun());
        if (stopped.isPresent()) {
            host.pause(stopped.get().attempt().configuration());
        } else {
            host.resume();
        }
    }

    private void awaitAttempt() throws IOException {
        if (file.state().isPresent()) {
            new UpgradeFolder(host.folder()).deletePrevious();
        }
        Attempt invited = invitation.getAndSet(null);
        ClusterCheck requested = check;
        if (invited != null) {
            join(invited);
        } else if (requested != null && requested.phase().isRunning()) {
            ClusterCheck result = requested.poll(host);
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
            participant = new Participant(host, this::show);
            file.write(
                    new MemberState(attempt, host.installation(), Stage.JOINED, Vote.NONE, index, null, false, null));
        }
        check = null;
    }

    private void show(String text) {
        detail = text;
        host.showStatus("Major upgrade: " + text);
    }

    /** Interrupts the current step and the check, and waits for them. The next start repeats the step. */
    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        try {
            ownCheck.close();
        } catch (IOException e) {
            LOG.warnf("The check for a major upgrade may leave files behind: cause=%s", e.getMessage());
        }
        try {
            thread.join(STOP_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
