package io.omnisql.node.upgrade;

import io.omnisql.admin.Member;
import io.omnisql.node.backup.Backups;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.replication.slots.AnchorReport;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Carries the decisions of {@link UpgradeMachine} out on a real node. */
final class NodeEffects implements Effects {
    private static final Logger LOG = Logger.getLogger(NodeEffects.class);

    private final UpgradeHost host;
    private final UpgradeFile file;
    private final MemberCheck ownCheck;
    private final Thread thread;
    private volatile boolean isEnding;
    private @Nullable FirstWrite firstWrite;

    /** {@code thread} takes the machine's steps. */
    NodeEffects(UpgradeHost host, UpgradeFile file, MemberCheck ownCheck, Thread thread) {
        this.host = host;
        this.file = file;
        this.ownCheck = ownCheck;
        this.thread = thread;
    }

    @Override
    public Optional<MemberState> stored() {
        return file.state();
    }

    @Override
    public void store(MemberState state) throws IOException {
        file.write(state);
    }

    @Override
    public Folder folder() {
        return new UpgradeFolder(host.folder());
    }

    @Override
    public Optional<Observation> observe() {
        return host.running().map(node -> {
            Replicator replicator = node.replicator();
            var copied = replicator.snapshots().progress();
            boolean keepsSlots = EnumSet.of(AnchorReport.Coverage.COMPLETE, AnchorReport.Coverage.NO_SLOTS)
                    .contains(replicator.slots().coverage());
            return new Observation(
                    Configurations.membership(node.status().configuration()),
                    replicator.primary() != null,
                    replicator.term() != null && replicator.standby() != null && keepsSlots,
                    replicator.progress().applied().point().lastRecord(),
                    Math.max(copied.servedBytes(), copied.fetchedBytes()),
                    node.hasContact(),
                    node.backups().flatMap(Backups::summary));
        });
    }

    @Override
    public Optional<Question.Answer> ask(Member member, Question question) {
        try {
            return Optional.of(Json.read(host.ask(member.address(), Json.write(question)), Question.Answer.class));
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    @Override
    public @Nullable List<String> check(Attempt attempt) {
        return ownCheck.poll(attempt);
    }

    @Override
    public List<String> forecast(Attempt attempt) {
        return ownCheck.warnings(attempt);
    }

    @Override
    public void stopWrites(Attempt attempt, Consumer<String> progress) throws IOException {
        new WriteStop(host.running().orElseThrow(() -> new IOException("it has stopped")), attempt, progress).run();
    }

    @Override
    public void link(MemberState state) throws IOException {
        new Conversion(host, state).link();
    }

    @Override
    public boolean complete(MemberState state) throws IOException {
        boolean hasSlots = new Conversion(host, state).complete();
        try {
            new UpgradeFolder(host.folder()).offerDifference();
        } catch (IOException e) {
            LOG.warnf("All followers must copy the whole database: cause=%s", e.getMessage());
        }
        return hasSlots;
    }

    @Override
    public boolean fetchDifference(MemberState state) {
        String source = state.attempt().configuration().members().stream()
                .filter(member -> member.memberId() == state.attempt().source())
                .findFirst()
                .orElseThrow()
                .address();
        try (var download = new DifferenceDownload(request -> host.ask(source, request))) {
            if (download.isEmpty()) {
                return false;
            }
            new UpgradeFolder(host.folder()).stageNewData(download);
            LOG.infof("The files that the conversion has changed are here: bytes=%d", download.bytes());
            return true;
        } catch (IOException e) {
            LOG.warnf("This member must copy the whole database: cause=%s", e.getMessage());
            return false;
        }
    }

    @Override
    public void stopConversion(MemberState state) throws IOException {
        new Conversion(host, state).stop();
    }

    @Override
    public FirstWrite.Result searchDecided(MemberState state) throws IOException {
        UpgradeHost.Running node = host.running().orElse(null);
        if (node == null) {
            return FirstWrite.Result.PENDING;
        }
        if (firstWrite == null || !firstWrite.attempt.equals(state.attempt())) {
            firstWrite = new FirstWrite(state);
        }
        return firstWrite.search(
                node.log(), node.status().compactedIndex(), node.status().decidedIndex());
    }

    @Override
    public Future<?> analyze() {
        return CompletableFuture.runAsync(
                () -> host.running().ifPresent(node -> analyze(node.postgres())),
                Thread.ofVirtual().name("upgrade-analyze")::start);
    }

    /** pg_upgrade does not carry all statistics over. PostgreSQL runs the expressions of a table as its owner. */
    private static void analyze(PostgresServer primary) {
        try {
            Maintenance.inAllDatabases(primary, "ANALYZE (SKIP_LOCKED)");
        } catch (IOException | RuntimeException e) {
            LOG.warnf("ANALYZE after the major upgrade failed, run it in each database: cause=%s", e.getMessage());
        }
    }

    @Override
    public void rejoinWith(Installation installation) throws IOException {
        try (PostgresServer server = host.openOwn(installation, Map.of())) {
            LOG.warnf(
                    "The members run another version of PostgreSQL, so this read replica joins again: version=%s",
                    installation.version());
            server.files().deleteAll();
        }
        host.retire();
        file.write(installation);
    }

    @Override
    public void wake() {
        LockSupport.unpark(thread);
    }

    /** Interrupts the current action. */
    void end() {
        isEnding = true;
        thread.interrupt();
    }

    @Override
    public boolean isEnding() {
        return isEnding;
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public UUID newId() {
        return UUID.randomUUID();
    }
}
