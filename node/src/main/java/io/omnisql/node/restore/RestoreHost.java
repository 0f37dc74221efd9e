package io.omnisql.node.restore;

import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.cluster.Replication;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The node in which a restore runs, before it belongs to a cluster. */
public interface RestoreHost {
    /** Gets each new status, as a sentence; null when there is none any more. */
    void showStatus(@Nullable String status);

    /** Reports this standby cluster in health and metrics, and gives it the requests for a promotion. */
    void showStandby(StandbyState standby);

    /** Opens the ports for clients until the result is closed. */
    Closeable serve(Replication replication, PostgresServer server) throws IOException;

    /** Whether the node stops, or has joined another cluster. */
    boolean isOver();
}
