package io.omnisql.node.migration;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.membership.DiscoveryMessage;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import io.omnisql.node.cluster.transport.DiscoveryService;
import io.omnisql.postgres.server.Folders;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Migrates the data folder of one node, together with the other members. A node may be killed at any time and then starts again here.
 *
 * <ol>
 *   <li>Each node inspects its log and its PostgreSQL, and asks the others for their {@link OldState}. This changes nothing.
 *   <li>A member that sees a {@link OldState#source source} seals its folder. Once a prepare quorum is sealed, the old release cannot
 *       decide another entry.
 *   <li>The source converts its database when the sealed states alone prove that it is complete, and begins an empty log.
 *   <li>The other nodes begin an empty log when they see a migrated node, and take a snapshot.
 * </ol>
 *
 * <p>Members that cannot reach each other may choose two sources. Both are complete, and the new log decides the timeline of only one.
 */
public final class Migration {
    private static final Logger LOG = Logger.getLogger(Migration.class);
    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final Duration ASK_MAX = Duration.ofSeconds(2);
    private static final Duration INSPECTION_PAUSE = Duration.ofSeconds(10);

    /** How long a quorum waits for the other members, one of which may be the last leader. */
    private static final Duration LATE_MEMBERS_MAX = Duration.ofSeconds(15);

    // The operator and "omnisql demo" recognise the status by its beginning.
    private static final String RUNS = "Upgrade: ";
    private static final String REFUSED = "Upgrade refused: ";

    private static final String WAY_OUT =
            "Start all members with the old release, stop the clients, wait until /v1/status shows the"
                    + " same appliedIndex and decidedIndex at all of them, stop them, and start this release again";

    private final OldFolder folder;
    private final Belonging identity;
    private final Servers servers;
    private final Consumer<String> listener;

    private volatile @Nullable Report own;
    private String status = "";
    /** When to inspect again; null unless PostgreSQL has failed. */
    private @Nullable Long inspectionNanos;
    /** Until when to wait for absent members; null unless only they are missing. */
    private @Nullable Long lateMembersNanos;

    /** Creates this node's PostgreSQL. */
    @FunctionalInterface
    public interface Servers {
        /** Returns a server that does not run yet. These parameters override the node's. */
        PostgresServer open(Map<String, String> parameters) throws IOException;
    }

    /** For a folder that {@link IdentityFile#needsMigration needs it}. The listener gets each new status, as a sentence. */
    public Migration(Path dataFolder, IdentityFile file, Servers servers, Consumer<String> listener) {
        this.folder = new OldFolder(dataFolder, file);
        this.identity = file.get().belonging();
        this.servers = servers;
        this.listener = listener;
    }

    /** Lets a running node also answer the nodes that have not migrated yet. */
    public static DiscoveryService.Handler answering(IdentityFile file, DiscoveryService.Handler others) {
        return request -> Report.isRequest(request) ? Json.write(Report.ofRunning(file)) : others.answer(request);
    }

    /** Deletes the old log, if there is one, as soon as the node works. */
    public static void deleteOldFiles(Path dataFolder, BooleanSupplier works, Periodic periodic) {
        Path archive = OldFolder.archive(dataFolder);
        if (Files.exists(archive)) {
            periodic.start("migration", PAUSE, () -> {
                if (works.getAsBoolean()) {
                    Folders.delete(archive);
                    periodic.close();
                }
            });
        }
    }

    /** Blocks until the folder has today's format, or {@code closing} reaches zero. Only an administrator can end a refusal. */
    public void run(DiscoveryService discovery, CountDownLatch closing) throws IOException, InterruptedException {
        Optional<OldState> sealed = folder.sealedState();
        OldState state = sealed.isPresent() ? sealed.get() : inspect();
        publish(state, sealed.isPresent());
        discovery.listen(
                state.configuration().members().stream().map(Member::address).toList(), this::answer);
        DiscoveryMessage.Asking asking = (address, request) -> discovery.ask(address, request, ASK_MAX);
        while (!step(asking) && !closing.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
            if (inspectionNanos != null && System.nanoTime() - inspectionNanos >= 0 && !own().isSealed()) {
                publish(inspect(), false);
            }
        }
    }

    private OldState inspect() throws IOException {
        OldLog log = folder.readLog();
        inspectionNanos = null;
        try (PostgresServer server = servers.open(OldDatabase.PARAMETERS)) {
            if (!server.files().exists() || folder.hasDiverged()) {
                return log.with(0, "its PostgreSQL waits for a snapshot");
            }
            try (OldDatabase database = OldDatabase.start(server)) {
                return log.with(database.appliedIndex(), database.obstacle().orElse(null));
            }
        } catch (IOException e) {
            inspectionNanos = System.nanoTime() + INSPECTION_PAUSE.toNanos();
            LOG.errorf("The data of the old release cannot be inspected: cause=%s", e.getMessage());
            return log.with(
                    0, "PostgreSQL fails, or its container is not of this release; the node's log has the cause");
        }
    }

    private void publish(OldState state, boolean isSealed) {
        own = new Report(identity.clusterUid(), state, isSealed, null);
    }

    private Report own() {
        return Objects.requireNonNull(own);
    }

    private OldState state() {
        return Objects.requireNonNull(own().state());
    }

    private byte[] answer(byte[] request) throws IOException {
        if (!Report.isRequest(request)) {
            throw new IOException("this node has not migrated its data folder yet");
        }
        return Json.write(own());
    }

    /** Returns whether the folder has today's format now. */
    private boolean step(DiscoveryMessage.Asking asking) throws IOException {
        MemberReports survey = MemberReports.take(identity, own(), asking);
        Optional<ClusterMembership> first = survey.firstConfiguration();
        if (first.isPresent()) {
            seal();
            finish(first.get(), false);
            return true;
        }
        OldState source = OldState.source(survey.states()).orElse(null);
        if (source == null) {
            lateMembersNanos = null;
            explainNoSource(survey);
        } else if (waitsForLateMembers(survey) || !state().votes()) {
            waitFor("the members", survey);
        } else if (!own().isSealed()) {
            seal();
        } else if (source.equals(state()) && source.isComplete(survey.sealedStates())) {
            convert();
            finish(source.configuration(), true);
            return true;
        } else {
            waitFor("the conversion of the data at member " + source.memberId(), survey);
        }
        return false;
    }

    /** A member is also absent for a moment after its migration, until its components run. */
    private boolean waitsForLateMembers(MemberReports survey) {
        if (survey.hasAllMembers()) {
            lateMembersNanos = null;
            return false;
        }
        if (lateMembersNanos == null) {
            lateMembersNanos = System.nanoTime() + LATE_MEMBERS_MAX.toNanos();
        }
        return System.nanoTime() - lateMembersNanos < 0;
    }

    private void explainNoSource(MemberReports survey) {
        if (own().isSealed()) {
            waitFor("the member that has all data", survey);
        } else if (inspectionNanos != null) {
            report(REFUSED + state().obstacle() + ". Nothing was changed", "");
        } else if (survey.hasAllMembers()) {
            report(REFUSED + survey.whyNoSource() + ". Nothing was changed. " + WAY_OUT, "");
        } else {
            report(
                    RUNS + survey.absences()
                            + ". Nothing was changed. Start all members with this release; if one is lost,"
                            + " first remove or replace it with the old release",
                    survey.failures());
        }
    }

    private void seal() throws IOException {
        if (!own().isSealed()) {
            folder.seal(state());
            publish(state(), true);
            LOG.info("Upgrade step: step=sealed");
            report(RUNS + "the old release cannot open this data folder any more", "");
        }
    }

    private void convert() throws IOException {
        report(RUNS + "converting the data of this node, which becomes the primary", "");
        try (PostgresServer server = servers.open(OldDatabase.PARAMETERS);
                OldDatabase database = OldDatabase.start(server)) {
            LOG.info("Upgrade step: step=converting");
            database.convert();
            LOG.info("Upgrade step: step=converted");
        }
    }

    private void finish(ClusterMembership configuration, boolean isSource) throws IOException {
        LOG.info("Upgrade step: step=finishing");
        folder.finish(configuration, isSource);
        LOG.infof("Upgrade step: step=finished source=%s configuration=%d", isSource, configuration.id());
    }

    private void waitFor(String what, MemberReports survey) {
        report(
                RUNS + "waiting for " + what + (survey.hasAllMembers() ? "" : "; " + survey.absences()),
                survey.failures());
    }

    /** Only the log gets the details, because the status needs no password. */
    private void report(String next, String details) {
        if (!next.equals(status)) {
            status = next;
            LOG.log(next.startsWith(REFUSED) ? Logger.Level.ERROR : Logger.Level.INFO, next + details);
            listener.accept(next);
        }
    }
}
