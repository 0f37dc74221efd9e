package io.omnisql.node.runtime;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.api.admin.GatewayFacts;
import io.omnisql.node.api.http.SqlService;
import io.omnisql.node.cluster.transport.GatewayDialler;
import io.omnisql.node.gateway.RemoteCluster;
import io.omnisql.node.runtime.settings.GatewaySettings;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.server.ClientLog;
import io.omnisql.session.PgServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jboss.logging.Logger;

/** Starts and stops the process as a gateway: the servers for SQL clients, and links to the members. */
public final class Gateway implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Gateway.class);
    private static final Duration STOP_GRACE = Duration.ofSeconds(5);
    private static final Duration WARNINGS_PERIOD = Duration.ofSeconds(2);

    /** The JDK has the name only together with a lookup in DNS, which may fail. */
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private final NodeParts parts;
    private final GatewaySettings settings;
    private final ClientPorts ports;
    private final Periodic periodic = new Periodic();
    private final EventLoops loops;
    private final RemoteCluster cluster;
    private final PgServer server;
    private final SqlService http;

    /** Throws {@link IllegalArgumentException} if a setting is invalid. */
    public Gateway(NodeParts parts) throws IOException {
        this.parts = parts;
        this.settings = GatewaySettings.of(parts.config());
        this.ports = new ClientPorts(parts, ComponentSettings.of(parts.config()));
        parts.certificates().check();
        var dialler =
                new GatewayDialler(parts.vertx(), ComponentSettings.transport(parts.config(), parts.certificates()));
        this.loops = EventLoops.begin(parts.vertx());
        this.cluster = new RemoteCluster(loops.heartbeats(), dialler, settings.members());
        this.server = ports.sqlServer(cluster, new ClientLog(), periodic);
        this.http = ports.httpService(server);
    }

    /** Returns when the ports are open. */
    public void start() throws IOException {
        String host = Files.readString(HOST_NAME).strip();
        cluster.start(new SqlClients(
                server, "gateway " + host + ":" + parts.config().sql().port()));
        server.findSessionsWith(cluster::askForSessions);
        ports.listen(server, loops);
        parts.sqlApi().serve(http);
        parts.view().openGateway(new GatewayFacts(cluster, server));
        parts.view().warnings().add("certificates", parts.certificates()::warnings);
        periodic.start("warnings", WARNINGS_PERIOD, parts.view().warnings()::publish);
    }

    private record SqlClients(PgServer server, String node) implements RemoteCluster.Clients {
        @Override
        public CompletionStage<List<SessionList.Session>> list(SessionQuery query) {
            return server.listSessions(node, query);
        }

        @Override
        public int count() {
            return server.sessions();
        }

        @Override
        public CompletionStage<?> cancel(CancelKey key) {
            return server.cancel(key);
        }

        @Override
        public CompletionStage<?> claimsEnded(long term) {
            return server.claimsEnded(term);
        }

        @Override
        public CompletionStage<?> end(SqlError error) {
            return server.endSessions(error);
        }
    }

    /** Clients lose nothing if they close their connections themselves, as pools do from time to time. So it waits for that first. */
    @Override
    public void close() {
        parts.view().drain(true);
        server.refuseLogins();
        LOG.infof(
                "The gateway waits until its clients leave: sessions=%d timeout=%s",
                server.sessions(), settings.stopTimeout());
        try {
            server.awaitNoSessions(settings.stopTimeout());
            server.drain(true);
            server.awaitNoSessions(parts.config().node().drainTimeout());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        parts.sqlApi().serve(null);
        http.close();
        server.stop(STOP_GRACE);
        periodic.close();
        cluster.close();
        loops.close();
    }
}
