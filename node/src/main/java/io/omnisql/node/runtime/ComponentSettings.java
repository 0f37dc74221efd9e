package io.omnisql.node.runtime;

import io.omnisql.node.cluster.transport.TransportSettings;
import io.omnisql.node.log.replica.TrimPolicy;
import io.omnisql.node.postgres.PostgresParameters;
import io.omnisql.node.replication.snapshot.SnapshotSource;
import io.omnisql.node.runtime.settings.Limits;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.settings.PeerSecretFile;
import io.omnisql.node.runtime.tls.Certificates;
import io.omnisql.omnipaxos.Settings;
import java.time.Duration;
import java.util.Map;

/**
 * The validated settings of the node's components. They are checked before the node writes to disk, because a formatted folder or a new
 * cluster would keep wrong settings.
 *
 * @param firstRole of a new cluster
 * @param postgresParameters PostgreSQL's own settings
 * @param trimPolicy which entries the log keeps
 * @param snapshotRateKib maximum rate at which a snapshot is taken and sent, in KiB/s
 * @param protocol settings of the protocol core, with the default priority
 * @param tick interval between two ticks of the protocol
 */
record ComponentSettings(
        FirstRole firstRole,
        Map<String, String> postgresParameters,
        TrimPolicy trimPolicy,
        int snapshotRateKib,
        Settings protocol,
        Duration tick) {
    private static final long LOG_RETAINED_BYTES_MIN = 1 << 20;
    private static final long LOG_SLACK_ENTRIES = 10_000;

    /** Throws {@link IllegalArgumentException} with the key's name if a setting is invalid. */
    static ComponentSettings of(NodeConfig config) {
        NodePostgres.check(config.postgres());
        return new ComponentSettings(
                FirstRole.of(config),
                PostgresParameters.checked(config.postgres().parameters()),
                trimPolicy(config.log()),
                SnapshotSource.checkedRate(config.snapshot().rateKib()),
                protocol(config.timing()),
                tick(config.timing()));
    }

    private static TrimPolicy trimPolicy(NodeConfig.Log log) {
        long bytes = log.retainedBytes();
        if (bytes < LOG_RETAINED_BYTES_MIN) {
            throw new IllegalArgumentException(
                    "omnisql.log.retained-bytes: " + bytes + " is less than " + LOG_RETAINED_BYTES_MIN);
        }
        return new TrimPolicy(bytes, LOG_SLACK_ENTRIES);
    }

    private static Settings protocol(NodeConfig.Timing timing) {
        Settings defaults = Settings.defaults();
        return new Settings(
                defaults.priority(),
                positive("election-timeout-ticks", timing.electionTimeoutTicks()),
                positive("resend-ticks", timing.resendTicks()),
                defaults.retainedBytes(),
                defaults.catchUpEntriesMax(),
                defaults.proposalsInFlightMax(),
                Limits.shareOfHeap(defaults.undecidedBytesMax()));
    }

    private static int positive(String key, int ticks) {
        if (ticks <= 0) {
            throw new IllegalArgumentException("omnisql.timing." + key + ": " + ticks + " is not positive");
        }
        return ticks;
    }

    private static Duration tick(NodeConfig.Timing timing) {
        if (!timing.tick().isPositive()) {
            throw new IllegalArgumentException("omnisql.timing.tick: " + timing.tick() + " is not positive");
        }
        return timing.tick();
    }

    /** The settings of the protocol core for a member with this priority. */
    Settings protocol(int priority) {
        return new Settings(
                priority,
                protocol.electionTimeoutTicks(),
                protocol.resendTicks(),
                protocol.retainedBytes(),
                protocol.catchUpEntriesMax(),
                protocol.proposalsInFlightMax(),
                protocol.undecidedBytesMax());
    }

    /**
     * The settings of the peer port. Throws {@link IllegalArgumentException} if they contradict each other or would let any machine
     * pose as a peer.
     */
    static TransportSettings transport(NodeConfig config, Certificates certificates) {
        Limits limits = Limits.defaults();
        var plain = TransportSettings.of(
                config.peer().host(), config.peer().port(), limits.frameBytesMax(), limits.peerQueueBytesMax());
        TransportSettings encrypted =
                certificates.ofPeerPort().map(plain::encrypted).orElse(plain);
        return config.peer()
                .secretFile()
                .map(file -> encrypted.withSecret(PeerSecretFile.read(file)))
                .orElse(encrypted)
                .checked();
    }
}
