package io.omnisql.node.restore;

import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.util.Map;

/** Creates the PostgreSQL that recovers a backup. */
@FunctionalInterface
public interface RecoveryServers {
    /** Returns a server that does not run yet. These parameters override the node's. */
    PostgresServer open(Map<String, String> parameters) throws IOException;
}
