package io.omnisql.node.runtime.settings;

import io.omnisql.node.backup.BackupConfig;
import io.omnisql.node.restore.RestoreConfig;
import io.omnisql.postgres.login.ReadLevel;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * All settings of a node. They come from the file that {@code -Dsmallrye.config.locations=FILE} names, or else from environment
 * variables ({@code OMNISQL_NODE_ID} for {@code omnisql.node.id}). A wrong value stops the start with an error that names the key.
 */
@ConfigMapping(prefix = "omnisql")
public interface NodeConfig {
    /** Identity and data folder of this node. */
    Node node();

    /** Whether the leader reads WAL from its file, and replicates it while PostgreSQL still flushes it. */
    @WithDefault("true")
    boolean earlyWalRead();

    /** The cluster of this node. */
    Cluster cluster();

    /** The members that a read replica follows. */
    Reader reader();

    /** The members that a gateway uses. */
    Gateway gateway();

    /** The port for PostgreSQL clients. */
    Sql sql();

    /** The port for other nodes. */
    Peer peer();

    /** The port for SQL over HTTP. */
    Listen http();

    /** The port for administration, health checks and monitoring. */
    Admin admin();

    /** The certificate authority of a cluster that {@code omnisql init} has created. */
    Authority authority();

    /** The PostgreSQL of this node. */
    Postgres postgres();

    /** The log on this node's disk. */
    Log log();

    /** Snapshots for nodes that need entries which the log no longer holds. */
    Snapshot snapshot();

    /** How a follower caches the pages that the leader has cached. */
    Prewarm prewarm();

    /** The background checks of this node's copy of the database. */
    Verify verify();

    /** Base backups and the archive of WAL. */
    BackupConfig backup();

    /** The backup with which a new cluster begins. */
    RestoreConfig restore();

    /** Timing of the protocol. */
    Timing timing();

    /** The initial members and contents of a new cluster. */
    Bootstrap bootstrap();

    /** Format of the process's log output, and the contents of PostgreSQL's. */
    Logging logging();

    /** Whether other machines may reach this node without encryption. */
    @WithDefault("false")
    boolean insecure();

    /** This node. */
    interface Node {
        /** The id of this node among {@code omnisql.cluster.members}, only to bootstrap a cluster. The data folder's identity takes precedence. */
        OptionalLong id();

        /** The location of this node, such as a zone; a label in status and metrics. */
        @WithDefault("local")
        String location();

        /** Folder of the log and of PostgreSQL's data. Only a gateway needs none. */
        Optional<Path> dataFolder();

        /** How long the node keeps running, unready, after a termination signal, so that load balancers stop sending clients to it. */
        @WithDefault("0s")
        Duration stopDelay();

        /** How long a stop waits for open transactions. */
        @WithDefault("20s")
        Duration drainTimeout();
    }

    /** The cluster. */
    interface Cluster {
        /** The unique name of the cluster; also the nonce of the bootstrap if {@code omnisql.bootstrap.nonce} is missing. */
        Optional<String> id();

        /** The initial members: ids and the addresses, host:port, at which peers reach them. Later members are in the log. */
        Map<String, String> members();

        /** The member that becomes the first leader; any member if missing. */
        Optional<Long> initialLeader();

        /** Number of members that must promise to follow a new leader; a majority by default. */
        OptionalInt prepareQuorum();

        /** Number of members that must accept an entry; a majority by default. */
        OptionalInt acceptQuorum();
    }

    /** A read replica: it follows the log, answers reads and never votes. */
    interface Reader {
        /**
         * Addresses, host:port, of members from which the node learns about its cluster; unreachable ones are skipped. If present, this
         * node is a read replica and bootstraps no cluster.
         */
        Optional<List<String>> members();
    }

    /** A gateway: it serves clients, and has no database, log or vote. */
    interface Gateway {
        /** Addresses, host:port, of the ports for peers of some members. If present, this process is a gateway. */
        Optional<List<String>> members();

        /** How long a gateway keeps its clients' connections after a termination signal. */
        @WithDefault("30m")
        Duration stopTimeout();
    }

    /** The port for other nodes. A gateway does not open it. */
    interface Peer {
        /** Address to bind. */
        @WithDefault("127.0.0.1")
        String host();

        /** Port to bind. */
        @WithDefault("7000")
        @WithConverter(PortNumber.class)
        int port();

        /**
         * The TLS configuration ({@code quarkus.tls.NAME...}) with this node's certificate and the authorities that sign its peers'
         * certificates; if missing, nodes communicate unencrypted.
         */
        Optional<String> tlsConfigurationName();

        /**
         * File with the secret that all nodes of the cluster share and use to authenticate each other. Required without TLS; with TLS
         * the nodes check it in addition to the certificates.
         */
        Optional<Path> secretFile();

        /** Address, host:port, at which peers reach this node; the listen address if missing. */
        Optional<String> address();

        /** Addresses, host:port by member id, that this node uses instead of the members' own addresses. */
        Map<String, String> routes();
    }

    /** The management port. */
    interface Admin {
        /** Address to bind. */
        @WithDefault("127.0.0.1")
        String host();

        /** Port to bind. */
        @WithDefault("19080")
        @WithConverter(PortNumber.class)
        int port();

        /** File with the token that authorizes administrative requests; if missing, the node generates a token in the data folder. */
        Optional<Path> tokenFile();
    }

    /** The cluster's own certificate authority. */
    interface Authority {
        /** Folder with the authority and this node's certificate. If present, the node renews that certificate, and with a token file issues join tokens. */
        Optional<Path> folder();

        /** DNS names and IP addresses for the certificate. Machines that join connect to the first one. */
        Optional<List<String>> hosts();
    }

    /** An address to listen on. */
    interface Listen {
        /** Address to bind. */
        @WithDefault("127.0.0.1")
        String host();

        /** Port to bind. */
        @WithConverter(PortNumber.class)
        int port();
    }

    /** The SQL port. */
    interface Sql extends Listen {
        /** Read level of sessions that do not choose one. */
        @WithDefault("leader")
        ReadLevel defaultReadLevel();

        /** The TLS configuration ({@code quarkus.tls.NAME...}) with this port's certificate; without one there is no encryption. */
        Optional<String> tlsConfigurationName();

        /** Whether unencrypted sessions are refused. */
        @WithDefault("false")
        boolean tlsRequired();

        /** Whether a client must show a certificate of a trusted authority, besides its password. */
        @WithDefault("false")
        boolean clientCertificateRequired();

        /** File with rules in the syntax of pg_hba.conf, for the SQL and HTTP ports. Without it every role logs in by password. */
        Optional<Path> hbaFile();

        /** File with the secret of the routers, if the cluster is a group of a sharded database. */
        Optional<Path> routerSecretFile();

        /** Maximum number of clients; further ones get 53300. By default it follows the heap and the limit of open files. */
        Optional<Integer> maxClients();

        /** Maximum time a read or a write may wait. After that the client gets an error; for a write perhaps 'outcome unknown'. */
        @WithDefault("30s")
        Duration timeout();
    }

    /** PostgreSQL. */
    interface Postgres {
        /** Which component starts PostgreSQL. */
        enum Mode {
            /** This node, from the binaries that it ships or from an installation. */
            EMBEDDED,
            /** Another container, next to this node (the pod's sidecar). */
            EXTERNAL
        }

        /** Which component starts PostgreSQL. */
        @WithDefault("embedded")
        Mode mode();

        /** The major version, the same on all nodes. Any but the default needs installed programs, or a container of that version. */
        @WithDefault("17")
        String version();

        /** Folder of PostgreSQL's private socket; if missing, the node chooses one with a short path. */
        Optional<Path> socketFolder();

        /** Folder through which the node controls the entrypoint of an external PostgreSQL's container. */
        Optional<Path> controlFolder();

        /** Folder into which the embedded binaries are unpacked; all nodes of the machine share it. */
        Optional<Path> binariesFolder();

        /** Folder with the programs of an installed PostgreSQL, which the node then runs instead of its own. It should have pg_rewind. */
        Optional<Path> programsFolder();

        /** Whether UNLOGGED tables and sequences stay unlogged. Each change of the leader then empties them. Set it on all members. */
        @WithDefault("false")
        boolean allowUnlogged();

        /** PostgreSQL's parameters, except the reserved ones. The node follows their changes in the settings files. */
        Map<String, String> parameters();
    }

    /** The log. */
    interface Log {
        /**
         * Maximum size, in bytes, of the log entries that the node keeps for members that lag or are down. Members that need older
         * entries get a snapshot. Up to three log files come on top.
         */
        @WithDefault("1073741824")
        long retainedBytes();
    }

    /** Snapshots. */
    interface Snapshot {
        /** Maximum rate at which a snapshot is taken and sent, in KiB/s; 0 for no limit. */
        @WithDefault("102400")
        int rateKib();
    }

    /** The cache of a follower. */
    interface Prewarm {
        /** Maximum rate at which a follower reads the leader's cached pages from its own disk, in KiB/s; 0 turns that off. */
        @WithDefault("8192")
        int rateKib();
    }

    /** The background checks for damage. */
    interface Verify {
        /** How often the node reads all pages, if the rate allows it. */
        @WithDefault("6h")
        Duration period();

        /** Maximum rate of that reading, in KiB/s. */
        @WithDefault("8192")
        int rateKib();
    }

    /** Logging. */
    interface Logging {
        /** Whether each line of the node's log is a JSON object. */
        @WithDefault("false")
        boolean json();

        /** Whether PostgreSQL's log has the errors of statements, the details of messages and bound values. They can contain clients' data. */
        @WithDefault("true")
        boolean clientData();
    }

    /** Timing. */
    interface Timing {
        /** Interval between two ticks of the protocol. */
        @WithDefault("50ms")
        Duration tick();

        /** Election timeout in ticks. */
        @WithDefault("10")
        int electionTimeoutTicks();

        /** Ticks after which unanswered messages are sent again. */
        @WithDefault("10")
        int resendTicks();
    }

    /** The initial members and contents of a new cluster. */
    interface Bootstrap {
        /** Instead of {@code omnisql.cluster.members}: the members' addresses in the same order on every node, from id 1 on. */
        Optional<List<String>> members();

        /** A text that no other cluster uses; {@code omnisql.cluster.id} if missing. */
        Optional<String> nonce();

        /**
         * If present, the node bootstraps only while this file exists, and then deletes it. The only initial member has no peer to ask,
         * so it would create the cluster again after the loss of its data.
         */
        Optional<Path> markerFile();

        /** Name of the first role; it owns the database. */
        @WithDefault("app")
        String role();

        /** File with the first role's password, the same on every node. */
        Optional<Path> passwordFile();

        /** SQL statements that a new cluster executes once, as the first role. */
        Optional<List<String>> sql();
    }
}
