package io.omnisql.node.runtime;

import io.omnisql.backup.leader.Policy;
import io.omnisql.base.hba.HbaFile;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.backup.BackupSettings;
import io.omnisql.node.cluster.transport.TransportSettings;
import io.omnisql.node.log.replica.TrimPolicy;
import io.omnisql.node.replication.damage.CheckSettings;
import io.omnisql.node.replication.prewarm.Prewarmer;
import io.omnisql.node.replication.snapshot.SnapshotSource;
import io.omnisql.node.runtime.settings.Limits;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.settings.PeerSecretFile;
import io.omnisql.node.runtime.tls.Certificates;
import io.omnisql.omnipaxos.Settings;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresParameters;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of the node's components. They are checked before the node writes to disk, because a formatted folder or a new
 * cluster would keep wrong settings.
 *
 * @param firstRole name of the first role of a new cluster, as PostgreSQL stores it
 * @param postgresParameters PostgreSQL's own settings
 * @param trimPolicy which entries the log keeps
 * @param snapshotRateKib maximum rate at which a snapshot is taken and sent, in KiB/s
 * @param prewarmRateKib maximum rate at which a follower reads the pages that the leader has cached, in KiB/s
 * @param checks the pace of the checks for damage
 * @param backup empty if backups are off
 * @param timing of the protocol
 */
record ComponentSettings(
        String firstRole,
        Map<String, String> postgresParameters,
        TrimPolicy trimPolicy,
        int snapshotRateKib,
        int prewarmRateKib,
        CheckSettings checks,
        Optional<Policy> backup,
        NodeConfig.Timing timing,
        @Nullable RouterSecret routerSecret) {
    private static final long LOG_RETAINED_BYTES_MIN = 1 << 20;
    private static final long LOG_SLACK_ENTRIES = 10_000;
    private static final int NAME_BYTES_MAX = 63;
    private static final Duration DRAIN_TIMEOUT_MAX = Duration.ofHours(1);
    private static final List<String> RESERVED_ROLES = List.of("public", "none", "omnisql", Names.SUPERUSER);

    /** Throws {@link IllegalArgumentException} with the key's name if a setting is invalid. */
    static ComponentSettings of(NodeConfig config) {
        require(
                config.sql().routerSecretFile().isEmpty()
                        || NodePostgres.version(config.postgres()).supportsSharding(),
                PostgresVersion.KEY,
                PostgresVersion.SHARDING_NEEDS);
        require(config.sql().maxClients().orElse(1) > 0, "omnisql.sql.max-clients", "must be positive");
        NodePostgres.check(config.postgres());
        Duration drainTimeout = config.node().drainTimeout();
        require(
                !drainTimeout.isNegative() && drainTimeout.compareTo(DRAIN_TIMEOUT_MAX) <= 0,
                "omnisql.node.drain-timeout",
                drainTimeout + " is not between 0 and one hour");
        config.postgres().socketFolder().ifPresent(ComponentSettings::checkSocketFolder);
        return new ComponentSettings(
                firstRole(config.bootstrap().role()),
                checkedParameters(config, config.postgres().parameters()),
                trimPolicy(config.log()),
                SnapshotSource.checkedRate(config.snapshot().rateKib()),
                Prewarmer.checkedRate(config.prewarm().rateKib()),
                new CheckSettings(config.verify().period(), config.verify().rateKib()),
                BackupSettings.of(config.backup()),
                checked(config.timing()),
                config.sql()
                        .routerSecretFile()
                        .map(file -> RouterSecret.read(file, "omnisql.sql.router-secret-file"))
                        .orElse(null));
    }

    /** Throws {@link IllegalArgumentException} with the key's name if this node does not allow one of these parameters of PostgreSQL. */
    static Map<String, String> checkedParameters(NodeConfig config, Map<String, String> given) {
        Map<String, String> parameters = config.sql().routerSecretFile().isPresent()
                ? PostgresParameters.checkedForGroup(given)
                : PostgresParameters.checked(given);
        PostgresParameters.checkVersion(parameters, NodePostgres.version(config.postgres()));
        return parameters;
    }

    /** Reads the rules for logins. Throws {@link IllegalArgumentException} with the key's name if one cannot be enforced. */
    static Optional<HbaFile> hbaFile(NodeConfig config, Certificates certificates) {
        return config.sql()
                .hbaFile()
                .map(file -> new HbaFile(file, "omnisql.sql.hba-file", certificates.canVerifyClients()));
    }

    /** A standby gets the folder in a connection string, where no quoting keeps a comma from separating two hosts. */
    private static void checkSocketFolder(Path folder) {
        Path absolute = folder.toAbsolutePath();
        require(
                !absolute.toString().contains(","),
                "omnisql.postgres.socket-folder",
                "PostgreSQL cannot connect to a path with a comma; choose another folder than " + absolute);
    }

    private static TrimPolicy trimPolicy(NodeConfig.Log log) {
        long bytes = log.retainedBytes();
        require(
                bytes >= LOG_RETAINED_BYTES_MIN,
                "omnisql.log.retained-bytes",
                bytes + " is less than " + LOG_RETAINED_BYTES_MIN);
        return new TrimPolicy(bytes, LOG_SLACK_ENTRIES);
    }

    static String firstRole(String name) {
        String key = "omnisql.bootstrap.role";
        require(
                !name.isEmpty() && name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX,
                key,
                "a role's name has 1 to " + NAME_BYTES_MAX + " bytes");
        require(
                !RESERVED_ROLES.contains(name) && !name.startsWith("pg_"),
                key,
                "'" + name + "' is reserved; choose another name");
        return name;
    }

    private static NodeConfig.Timing checked(NodeConfig.Timing timing) {
        int election = timing.electionTimeoutTicks();
        require(election > 0, "omnisql.timing.election-timeout-ticks", election + " is not positive");
        require(timing.resendTicks() > 0, "omnisql.timing.resend-ticks", timing.resendTicks() + " is not positive");
        require(timing.tick().isPositive(), "omnisql.timing.tick", timing.tick() + " is not positive");
        return timing;
    }

    private static void require(boolean holds, String key, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(key + ": " + otherwise);
        }
    }

    /** The settings of the protocol core for a member with this priority. */
    Settings protocol(int priority) {
        Settings defaults = Settings.defaults();
        return new Settings(
                priority,
                timing.electionTimeoutTicks(),
                timing.resendTicks(),
                defaults.retainedBytes(),
                defaults.catchUpEntriesMax(),
                defaults.proposalsInFlightMax(),
                Limits.shareOfHeap(defaults.undecidedBytesMax()));
    }

    /** Throws {@link IllegalArgumentException} if the peer port's settings contradict each other or let any machine be a peer. */
    static TransportSettings transport(NodeConfig config, Certificates certificates) {
        NodeConfig.Peer peer = config.peer();
        var plain = TransportSettings.of(
                peer.host(),
                peer.port(),
                peer.secretFile().map(PeerSecretFile::read).orElse(null));
        return certificates.ofPeerPort().map(plain::encrypted).orElse(plain).checked();
    }
}
