package io.omnisql.node.upgrade;

import static io.omnisql.node.upgrade.SafetyChecker.require;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.backup.leader.Report;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.upgrade.Scenario.Fault;
import io.omnisql.postgres.server.ControlFile;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One life of a simulated node: the real machine, with effects on the model. A fault can strike before and after each change. */
final class SimulatedProcess implements NodeControl, Effects, Effects.Folder, Effects.Log {
    private static final String INJECTED = "injected";
    private static final Report.Wal WAL = new Report.Wal(null, Instant.EPOCH, 0, null);

    final UpgradeMachine machine;
    final UpgradeAdmin admin;
    private final SimulatedCluster cluster;
    private final SimulatedNode node;
    private final SimulatedFolder files;
    private final NodeIdentity.Beginning beginning;

    /** Whether it has accepted a forced rollback. */
    boolean isForced;

    /** The members that have answered in the step that has made the last decision, with this one. */
    final Set<SimulatedNode> answered = new HashSet<>();

    /** Whether one of them had old data when it answered. */
    boolean hasHeardOfOldData;

    private boolean isAsked;
    private boolean isStoring;

    /** What this process knows of {@code upgrade.json}. After an error the disk may have more. */
    private @Nullable MemberState stored;

    /** Leaves the code of a killed process. That code catches no {@link Error}. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super(null, null, false, false);
        }
    }

    SimulatedProcess(SimulatedCluster cluster, SimulatedNode node) {
        this.cluster = cluster;
        this.node = node;
        this.files = node.folder;
        this.stored = files.state;
        files.installation = stored == null ? files.installation : stored.installation();
        this.beginning = new NodeIdentity.Beginning(true, cluster.membership(1));
        this.machine = new UpgradeMachine(this, this);
        this.admin = new UpgradeAdmin(machine, this, this);
    }

    /** A member's first step does what the start of a real node does. */
    void start() {
        node.isRunning = node == cluster.reader;
        cluster.scheduler.after(0, this::step);
    }

    private void step() {
        try {
            requireAlive();
            if (!isStoring) {
                answered.clear();
                hasHeardOfOldData = false;
            }
            answered.add(node);
            long millis = machine.step().toMillis();
            cluster.scheduler.after(millis + cluster.random.nextInt(millis == 0 ? 50 : 700), this::step);
        } catch (Killed _) {
            cluster.scheduler.trace(node, "has ended");
        }
    }

    /** Requests wait for each other, so one that meets another is left out. */
    void request(Consumer<UpgradeAdmin> request) {
        if (isAsked) {
            return;
        }
        isAsked = true;
        try {
            request.accept(admin);
        } catch (Killed _) {
            cluster.scheduler.trace(node, "has ended in a request");
        }
        isAsked = false;
    }

    private void requireAlive() {
        if (node.process != this) {
            throw new Killed();
        }
    }

    private void pass(long millis) {
        cluster.scheduler.pass(millis);
        requireAlive();
    }

    private void faultPoint() throws IOException {
        if (cluster.faults.strikes(Fault.STALL, 10)) {
            pass(cluster.faults.duration());
        }
        cluster.faults.mayCrash(node);
        requireAlive();
        if (cluster.faults.strikes(Fault.DISK_ERROR, node.replica().isNew() ? 15 : 2)) {
            cluster.scheduler.trace(node, "gets an error");
            throw new IOException(INJECTED);
        }
    }

    private void change(String what, Runnable change) throws IOException {
        faultPoint();
        cluster.scheduler.trace(node, what);
        change.run();
        cluster.checker.filesChanged();
        faultPoint();
    }

    private void changePaused(String what, Runnable change) throws IOException {
        require(!node.isRunning, "a node changes files that are in use");
        change(what, change);
    }

    @Override
    public NodeIdentity identity() {
        return new NodeIdentity(
                SimulatedCluster.UID, node.id, node.incarnation, files.lastConfigurationId, 3, true, beginning);
    }

    @Override
    public Installation installation() {
        return files.installation;
    }

    @Override
    public Optional<String> objectionTo(PostgresVersion version) {
        return Optional.empty();
    }

    @Override
    public void pause(ClusterMembership members) throws IOException {
        if (node.isRunning) {
            change("pauses", node::stopComponents);
        }
    }

    @Override
    public void resume() throws IOException {
        if (!node.isRunning) {
            change("resumes", node::startComponents);
        }
    }

    @Override
    public void showStatus(String status) {
        require(!status.contains("a step has failed") || status.endsWith(INJECTED), status);
    }

    @Override
    public Optional<MemberState> stored() {
        return Optional.ofNullable(stored);
    }

    @Override
    public void store(MemberState state) throws IOException {
        isStoring = true;
        change("stores " + state.attempt().number() + " " + state.stage() + " " + state.vote(), () -> {
            cluster.checker.stores(node, this, state);
            files.state = state;
        });
        isStoring = false;
        stored = state;
        files.installation = state.installation();
        cluster.faults.afterStep(node, state);
    }

    @Override
    public Folder folder() {
        return this;
    }

    @Override
    public Optional<Observation> observe() {
        if (!node.isRunning) {
            return Optional.empty();
        }
        Instant verified = node.replica().isNew() && cluster.faults.hasVerifiedBackup ? Instant.EPOCH : null;
        var backups = new Report.Summary(true, null, Instant.EPOCH, null, verified, null, 0, WAL);
        return Optional.of(new Observation(
                cluster.membership(node.replica().decided.configurationId()),
                node.isPrimary,
                node.follows,
                node.replica().decided.position(),
                0,
                node == cluster.reader && !cluster.peersOf(node).isEmpty(),
                Optional.of(backups)));
    }

    @Override
    public Optional<Question.Answer> ask(Member member, Question question) {
        SimulatedNode other = cluster.members.get((int) member.memberId() - 1);
        if (other.side != node.side) {
            return Optional.empty();
        }
        if (cluster.faults.strikes(Fault.MESSAGES, 10)) {
            if (question.attempt() != null) {
                cluster.scheduler.after(cluster.faults.duration(), () -> answerOf(other, question));
            }
            return Optional.empty();
        }
        Optional<Question.Answer> answer = answerOf(other, question);
        hasHeardOfOldData |= answer.isPresent() && other.folder.hasOldData();
        if (cluster.faults.strikes(Fault.MESSAGES, 5)) {
            pass(cluster.random.nextInt(2_000));
        }
        answer.ifPresent(_ -> answered.add(other));
        return answer;
    }

    private static Optional<Question.Answer> answerOf(SimulatedNode other, Question question) {
        return Optional.ofNullable(other.process).map(process -> process.machine.answer(question));
    }

    @Override
    public @Nullable List<String> check(Attempt attempt) {
        List<SimulatedNode> peers = cluster.peersOf(node);
        boolean isReady = node.isRunning
                && peers.size() >= cluster.scenario.prepareQuorum()
                && peers.stream().anyMatch(peer -> peer.isPrimary);
        return cluster.random.nextInt(8) == 0 ? null : isReady ? List.of() : List.of("it is not ready");
    }

    @Override
    public List<String> forecast(Attempt attempt) {
        return List.of();
    }

    @Override
    public void stopWrites(Attempt attempt, Consumer<String> progress) throws IOException {
        change("stops the writes", () -> node.holdsWrites = node.isPrimary);
        pass(300);
    }

    @Override
    public void link(MemberState state) throws IOException {
        require(files.isReleased, "pg_upgrade changes data that a rollback would use");
        changePaused("runs pg_upgrade", () -> files.isConverting = true);
        pass(cluster.random.nextInt(10) == 0 ? 70_000 : 1_000);
        if (cluster.faults.strikes(Fault.PG_UPGRADE_FAILS, 50)) {
            throw new IOException(INJECTED);
        }
        changePaused("has run pg_upgrade", () -> {
            files.converted = node.replica().lastWrite();
            files.isConverting = false;
        });
    }

    @Override
    public boolean complete(MemberState state) throws IOException {
        changePaused("completes the new data", () -> files.isConverting = true);
        files.isConverting = false;
        files.hasDifference |= cluster.scenario.seed() % 7 < 2; // An earlier upgrade has left its marks.
        return cluster.scenario.seed() % 2 == 0;
    }

    @Override
    public boolean fetchDifference(MemberState state) {
        SimulatedNode source = cluster.members.get((int) state.attempt().source() - 1);
        History.Write converted = source.folder.converted;
        if (!source.folder.hasDifference
                || source.process == null
                || source.side != node.side
                || !state.attempt()
                        .equals(Objects.requireNonNull(source.folder.state).attempt())) {
            return false;
        }
        pass(cluster.faults.strikes(Fault.STALL, 30) ? cluster.faults.duration() : 300);
        files.fetched = converted;
        cluster.scheduler.trace(node, "has fetched the difference");
        return true;
    }

    @Override
    public void stopConversion(MemberState state) throws IOException {
        changePaused("stops the conversion", () -> files.isConverting = false);
    }

    @Override
    public FirstWrite.Result searchDecided(MemberState state) {
        return node.isRunning ? search(node.replica().decided) : FirstWrite.Result.PENDING;
    }

    @Override
    public FirstWrite.Result search(MemberState state) {
        return search(node.replica().accepted);
    }

    /** A log with a write may have lost the proof of it. */
    private FirstWrite.Result search(History log) {
        if (!log.isWritten()) {
            return FirstWrite.Result.ABSENT;
        }
        return cluster.scenario.seed() % 3 == 0 ? FirstWrite.Result.TRIMMED : FirstWrite.Result.FOUND;
    }

    @Override
    public Future<?> analyze() {
        var done = new CompletableFuture<Boolean>();
        cluster.scheduler.after(cluster.random.nextInt(3_000), () -> done.complete(true));
        return done;
    }

    @Override
    public void rejoinWith(Installation installation) throws IOException {
        changePaused("joins again", () -> files.installation = installation);
    }

    @Override
    public void wake() {
        // The next step only comes later.
    }

    @Override
    public boolean isEnding() {
        return false;
    }

    @Override
    public long nanos() {
        return cluster.scheduler.nanos();
    }

    @Override
    public UUID newId() {
        return new UUID(2, cluster.random.nextLong());
    }

    @Override
    public ControlFile control() {
        return files.control();
    }

    @Override
    public Log openLog() throws IOException {
        faultPoint();
        return this;
    }

    @Override
    public void markSharedData() throws IOException {
        changePaused("marks its data", () -> files.hasDifference = cluster.scenario.seed() % 5 > 0);
    }

    @Override
    public void withdrawDifference() {
        files.hasDifference = false;
    }

    @Override
    public void releaseData(boolean keepsCopy) throws IOException {
        changePaused("releases its data", () -> files.releaseData(keepsCopy));
    }

    @Override
    public boolean lacksOldData() {
        return files.isReleased && !files.hasCopy;
    }

    @Override
    public void switchToNew(MemberState state) throws IOException {
        changePaused("switches to the new files", () -> files.switchToNew(state));
    }

    @Override
    public void switchToOld() throws IOException {
        require(!files.isConverting, "a rollback moves the files of a running conversion");
        changePaused("switches to the old files", files::switchToOld);
    }

    @Override
    public void deletePrevious() throws IOException {
        if (files.previous != null || files.isReleased) {
            change("deletes the old files", files::deletePrevious);
        }
    }

    @Override
    public List<String> warnings() {
        return List.of();
    }

    @Override
    public long acceptedIndex() {
        return node.replica().accepted.index();
    }

    @Override
    public MemberState.LogEnd end(MemberState state) {
        History log = node.replica().accepted;
        return new MemberState.LogEnd(
                node.replica().decided.configurationId(), log.timeline(), log.position(), node.replica().hasData);
    }

    @Override
    public void close() {
        // The simulated log holds nothing open.
    }
}
