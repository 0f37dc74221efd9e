package io.omnisql.node.runtime;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.api.http.SqlService;
import io.omnisql.node.postgres.guard.CollationVersions;
import io.omnisql.node.restore.RestoreHost;
import io.omnisql.node.restore.StandbyState;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.session.PgServer;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Connects a restore with the node's health, metrics and ports. */
final class RestoringNode implements RestoreHost, AutoCloseable {
    private static final String WARNINGS_PART = "parameters of the standby";

    private static final String COLLATIONS = "collations";
    private static final Duration COLLATIONS_PERIOD = Duration.ofSeconds(1);

    private final NodeParts parts;
    private final ClientPorts ports;
    private final BooleanSupplier isOver;
    private @Nullable EventLoops loops; // All attempts share them, because some last as long as the process.

    RestoringNode(NodeParts parts, ComponentSettings settings, BooleanSupplier isOver) {
        this.parts = parts;
        this.ports = new ClientPorts(parts, settings);
        this.isOver = isOver;
    }

    @Override
    public void showStatus(@Nullable String status) {
        parts.view().startProblem(status);
    }

    @Override
    public void showStandby(StandbyState standby) {
        parts.view().openStandby(standby);
    }

    @Override
    public Closeable serve(Replication replication, PostgresServer server) throws IOException {
        if (loops == null) {
            loops = EventLoops.begin(parts.vertx());
        }
        var periodic = new Periodic();
        PgServer sql = ports.standbySqlServer(replication, server.log().clients(), periodic);
        SqlService http = ports.httpService(sql);
        Closeable ending = () -> {
            parts.sqlApi().serve(null);
            http.close();
            sql.stop(Duration.ZERO);
            periodic.close();
            parts.view().warnings().add(COLLATIONS, List::of);
            parts.view().warnings().add(WARNINGS_PART, List::of);
        };
        try {
            ports.listen(sql, loops);
        } catch (IOException e) {
            ending.close();
            throw e;
        }
        parts.sqlApi().serve(http);
        var parameters = new ParameterChanges(server, parts.config());
        parameters.watch(periodic);
        parts.view().warnings().add(WARNINGS_PART, parameters::warnings);
        watchCollations(server, replication, periodic);
        return ending;
    }

    /** The source cluster may have other libraries than this machine. */
    private void watchCollations(PostgresServer server, Replication replication, Periodic periodic) {
        var versions = new CollationVersions(server);
        periodic.start("collation-scan", COLLATIONS_PERIOD, () -> {
            Standby standby = replication.standby();
            if (standby != null) {
                versions.run(standby, replication.catalogVersion());
            }
        });
        parts.view().warnings().add(COLLATIONS, versions::warnings);
    }

    @Override
    public boolean isOver() {
        return isOver.getAsBoolean();
    }

    @Override
    public void close() {
        parts.view().closeStandby();
        if (loops != null) {
            loops.close();
        }
    }
}
