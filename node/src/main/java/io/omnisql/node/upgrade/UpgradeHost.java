package io.omnisql.node.upgrade;

import io.omnisql.node.backup.Backups;
import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.omnipaxos.Status;
import io.omnisql.postgres.server.PgUpgrade;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.ClientSessions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** What an upgrade needs of its node. */
public interface UpgradeHost extends NodeControl {
    /**
     * The running components.
     *
     * @param status of the protocol, at the time of the call
     * @param hasContact whether a member has recently reported its progress to this read replica
     */
    record Running(
            Replicator replicator,
            PostgresServer postgres,
            DurableLog log,
            Status status,
            ClientSessions sessions,
            Optional<Backups> backups,
            boolean hasContact) {}

    /** The data folder. */
    Path folder();

    /** Empty while the node starts or is stopped. */
    Optional<Running> running();

    /** Gives the paused node a new, empty data folder. */
    void retire() throws IOException;

    /** The PostgreSQL of the paused node. It does not run yet, and these parameters override the node's. */
    PostgresServer openOwn(Installation installation, Map<String, String> parameters) throws IOException;

    /** The second PostgreSQL of a {@link PgUpgrade}, which does not run yet either. The node may run. */
    PostgresServer openNext(Installation installation, Map<String, String> parameters) throws IOException;

    /** Sends a discovery request, and waits a short time for its answer. */
    byte[] ask(String address, byte[] request) throws IOException;
}
