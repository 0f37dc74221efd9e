package io.omnisql.node.runtime;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.cluster.transport.DiscoveryService;
import io.omnisql.node.upgrade.Installation;
import io.omnisql.node.upgrade.MajorUpgrade;
import io.omnisql.node.upgrade.UpgradeFile;
import io.omnisql.node.upgrade.UpgradeHost;
import io.omnisql.omnipaxos.InvariantViolation;
import io.omnisql.postgres.server.PgUpgrade;
import io.omnisql.postgres.server.PostgresParameters;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects major upgrades with the node's components and settings. It knows which PostgreSQL the node runs. */
final class NodeUpgrade implements UpgradeHost, AutoCloseable {
    private final NodeLifecycle lifecycle;
    private final NodeParts parts;
    private final IdentityFile identityFile;
    private final UpgradeFile file;
    private final MajorUpgrade steps;
    private volatile Map<String, String> parameters;
    private volatile boolean isPaused = true;
    private volatile @Nullable DiscoveryService listener;

    /** The node counts as paused until {@link MajorUpgrade#start}. */
    NodeUpgrade(
            NodeLifecycle lifecycle,
            NodeParts parts,
            IdentityFile identityFile,
            UpgradeFile file,
            Map<String, String> parameters) {
        this.lifecycle = lifecycle;
        this.parts = parts;
        this.identityFile = identityFile;
        this.file = file;
        this.parameters = parameters;
        this.steps = new MajorUpgrade(this, file);
        parts.view().warnings().add("major upgrade", steps::warnings);
    }

    MajorUpgrade steps() {
        return steps;
    }

    boolean isPaused() {
        return isPaused;
    }

    /** PostgreSQL's parameters, with those that were reloaded since the start of the process. */
    Map<String, String> parameters() {
        return lifecycle
                .components()
                .map(running -> running.postgres().parameters())
                .orElse(parameters);
    }

    @Override
    public Path folder() {
        return parts.folder();
    }

    @Override
    public NodeIdentity identity() {
        return identityFile.get();
    }

    @Override
    public Installation installation() {
        return NodePostgres.installation(parts.config().postgres(), file);
    }

    @Override
    public Optional<String> objectionTo(PostgresVersion version) {
        if (parts.config().sql().routerSecretFile().isPresent() && !version.supportsSharding()) {
            return Optional.of(PostgresVersion.SHARDING_NEEDS);
        }
        try {
            PostgresParameters.checkVersion(parameters(), version);
            return Optional.empty();
        } catch (IllegalArgumentException refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    @Override
    public Optional<Running> running() {
        return lifecycle
                .components()
                .map(node -> new Running(
                        node.replicator(),
                        node.postgres(),
                        node.log(),
                        node.watch().current(),
                        node.sqlServer(),
                        node.backups(),
                        node.progress().hasRecentReport()));
    }

    @Override
    public void pause(ClusterMembership members) throws IOException {
        isPaused = true;
        parameters = parameters();
        lifecycle.stop();
        if (listener == null) {
            DiscoveryService discovery = lifecycle.discovery();
            try {
                discovery.listen(members.members().stream().map(Member::address).toList(), steps.answering(_ -> {
                    throw new IOException("this node is stopped for a major upgrade");
                }));
            } catch (IOException e) {
                discovery.close();
                throw e;
            }
            listener = discovery;
        }
    }

    @Override
    public void resume() throws IOException {
        if (!isPaused) {
            return;
        }
        DiscoveryService discovery = listener;
        listener = null;
        isPaused = false;
        parts.view().startProblem(null);
        if (discovery == null) {
            lifecycle.begin();
            return;
        }
        try {
            discovery.close();
            lifecycle.begin();
        } catch (IOException | RuntimeException | InvariantViolation e) {
            lifecycle.end("The node could not start after a step of a major upgrade", e);
            throw e;
        }
    }

    @Override
    public void retire() throws IOException {
        steps.cancelCheck();
        identityFile.retire();
        file.reload();
    }

    @Override
    public void showStatus(String status) {
        parts.view().startProblem(isPaused ? status : null);
    }

    @Override
    public PostgresServer openOwn(Installation installation, Map<String, String> overrides) throws IOException {
        return postgres(installation).open(overrides);
    }

    @Override
    public PostgresServer openNext(Installation installation, Map<String, String> overrides) throws IOException {
        return postgres(installation).openSecond(PgUpgrade.FOLDER, overrides);
    }

    /** The PostgreSQL that the node runs now. */
    NodePostgres postgres() {
        return postgres(installation());
    }

    private NodePostgres postgres(Installation installation) {
        return new NodePostgres(
                parts.config().postgres(),
                installation,
                parameters(),
                folder().resolve("postgresql"),
                parts.config().logging().clientData());
    }

    @Override
    public byte[] ask(String address, byte[] request) throws IOException {
        return lifecycle.ask(address, request);
    }

    @Override
    public void close() {
        steps.close();
    }
}
