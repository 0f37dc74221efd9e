package io.omnisql.node.backup;

import io.omnisql.node.cluster.membership.StatusWatch;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.decided.WalCursor;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.postgres.server.PostgresServer;
import java.util.UUID;

/** The components of a node that backups need. */
public record BackupParts(
        UUID clusterUid,
        String clusterName,
        Replicator replicator,
        StatusWatch watch,
        WalCursor.Entries log,
        PostgresServer server,
        PeerCalls peers,
        Verifier verifier) {}
