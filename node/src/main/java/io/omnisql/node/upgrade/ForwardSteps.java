package io.omnisql.node.upgrade;

import io.omnisql.node.replication.Primary;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.replication.slots.AnchorReport;
import io.omnisql.postgres.server.ControlFile;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Takes one member through the stages of one attempt, as long as nobody wants to go back. One thread calls {@link #next}. */
final class ForwardSteps {
    private static final Logger LOG = Logger.getLogger(ForwardSteps.class);

    /** How long the source waits for the other members to join, and to stop. */
    private static final Duration MEMBERS_MAX = Duration.ofSeconds(60);

    private final UpgradeHost host;
    private final Consumer<String> progress;
    private long stageNanos = System.nanoTime();
    private @Nullable Thread analysis;

    ForwardSteps(UpgradeHost host, Consumer<String> progress) {
        this.host = host;
        this.progress = progress;
    }

    /** Does the work of this stage, and returns the state to store: the same one while the member waits. */
    MemberState next(MemberState state, MemberStates members) throws IOException {
        boolean isSource = state.attempt().source() == host.self();
        return switch (state.stage()) {
            case JOINED -> isSource ? stopWrites(state, members) : awaitStop(state, members);
            case SEALED -> isSource ? releaseData(state, members) : awaitCommit(state, members);
            case CONVERTING -> {
                progress.accept("running pg_upgrade");
                new Conversion(host, state).link();
                progress.accept("preparing the new data");
                yield state.at(Stage.LINKED);
            }
            case LINKED -> state.committed(state.index() + 1, new Conversion(host, state).complete());
            case STARTED -> awaitData(state);
            case OPEN -> analyze(state, members);
            case COMMITTED, UPGRADED, FINISHED, REVERTING, REVERTED -> state;
        };
    }

    private MemberState stopWrites(MemberState state, MemberStates members) throws IOException {
        if (!members.before(Stage.JOINED).isEmpty()) {
            return waitFor("the members " + members.before(Stage.JOINED) + " to join", state);
        }
        Optional<UpgradeHost.Running> running = host.running();
        Primary primary = running.map(node -> node.replicator().primary()).orElse(null);
        if (primary == null) {
            return waitFor("the primary at member " + host.self(), state);
        }
        new WriteStop(running.orElseThrow(), state.attempt(), progress).run(primary);
        return seal(state);
    }

    private MemberState awaitStop(MemberState state, MemberStates members) throws IOException {
        progress.accept("waiting for member " + state.attempt().source() + " to stop the writes");
        return members.anyHasReached(Stage.SEALED) ? seal(state) : state;
    }

    private MemberState seal(MemberState state) throws IOException {
        progress.accept("stopping PostgreSQL");
        host.pause(state.attempt().configuration());
        stageNanos = System.nanoTime();
        try (var log = new StoppedLog(host.folder())) {
            return state.sealed(log.end(state.former().version())).withIndexAtLeast(log.acceptedIndex());
        }
    }

    /** The source goes on only if its data have all WAL that any member has accepted. */
    private MemberState releaseData(MemberState state, MemberStates members) throws IOException {
        if (!members.before(Stage.SEALED).isEmpty()) {
            return waitFor("the members " + members.before(Stage.SEALED) + " to stop", state);
        }
        ControlFile control = DataFolder.at(host.folder().resolve("postgresql")).control();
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
        new UpgradeFolder(host.folder()).releaseData(completeCopies == 1);
        return next;
    }

    private MemberState awaitCommit(MemberState state, MemberStates members) {
        progress.accept("waiting for member " + state.attempt().source() + " to convert its data");
        return members.find(member -> member.stage().hasReached(Stage.COMMITTED))
                .map(member -> state.committed(member.index(), member.hasSlots()))
                .orElse(state);
    }

    private MemberState awaitData(MemberState state) {
        Replicator replicator =
                host.running().map(UpgradeHost.Running::replicator).orElse(null);
        if (replicator == null) {
            return state;
        }
        var copied = replicator.snapshots().progress();
        progress.accept("copying the new data, " + (Math.max(copied.servedBytes(), copied.fetchedBytes()) >> 20)
                + " MiB so far");
        boolean keepsSlots = EnumSet.of(AnchorReport.Coverage.COMPLETE, AnchorReport.Coverage.NO_SLOTS)
                .contains(replicator.slots().coverage());
        boolean follows = replicator.term() != null && replicator.standby() != null && keepsSlots;
        return replicator.primary() != null || follows ? state.at(Stage.OPEN) : state;
    }

    /** The leader ends the stage, when all members that answer have the data. */
    private MemberState analyze(MemberState state, MemberStates members) {
        if (members.anyHasReached(Stage.UPGRADED) || state.attempt().isOutdatedAt(host.identity())) {
            return state.at(Stage.UPGRADED);
        }
        Optional<UpgradeHost.Running> leader =
                host.running().filter(node -> node.replicator().primary() != null);
        if (analysis == null && leader.isPresent()) {
            analysis = Thread.ofVirtual()
                    .name("upgrade-analyze")
                    .start(() -> analyze(leader.get().postgres()));
        }
        if (analysis == null || analysis.isAlive()) {
            progress.accept("clients work again; the leader runs ANALYZE");
            return state;
        }
        List<Long> copying = members.before(Stage.OPEN).stream()
                .filter(members.states()::containsKey)
                .toList();
        progress.accept("clients work again; waiting for the members " + copying + " to get the new data and slots");
        return copying.isEmpty() ? state.at(Stage.UPGRADED) : state;
    }

    /** pg_upgrade does not carry all statistics over. PostgreSQL runs the expressions of a table as its owner. */
    private static void analyze(PostgresServer primary) {
        try {
            Maintenance.inAllDatabases(primary, "ANALYZE (SKIP_LOCKED)");
        } catch (IOException e) {
            LOG.warnf("ANALYZE after the major upgrade failed, run it in each database: cause=%s", e.getMessage());
        }
    }

    private MemberState waitFor(String what, MemberState state) throws IOException {
        if (System.nanoTime() - stageNanos > MEMBERS_MAX.toNanos()) {
            throw new IOException("waited " + MEMBERS_MAX.toSeconds() + " s for " + what);
        }
        progress.accept("waiting for " + what);
        return state;
    }
}
