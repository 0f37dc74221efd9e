package io.omnisql.node.runtime;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.hba.HbaFile;
import io.omnisql.base.hba.HbaRules;
import io.omnisql.node.api.http.SqlService;
import io.omnisql.node.runtime.settings.ClientLimits;
import io.omnisql.node.runtime.settings.Limits;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.postgres.server.ClientLog;
import io.omnisql.postgres.server.PostgresParameters;
import io.omnisql.session.Encryption;
import io.omnisql.session.PgServer;
import io.omnisql.session.cluster.Replication;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Creates the servers for SQL clients, for a member or a standby cluster. */
record ClientPorts(NodeParts parts, ComponentSettings settings) {
    private static final Duration PORT_MAX = Duration.ofSeconds(30);

    /** The server follows changes of pg_hba.conf until {@code periodic} is closed. */
    PgServer sqlServer(Replication replication, ClientLog log, Periodic periodic) {
        return sqlServer(replication, log, periodic, UnaryOperator.identity());
    }

    /** The SQL server of a standby cluster. Its roles are those of another cluster, which must not decide who gets at this machine's files. */
    PgServer standbySqlServer(Replication replication, ClientLog log, Periodic periodic) {
        boolean admitsSuperusers = parts.config().restore().superuser();
        return sqlServer(replication, log, periodic, rules -> admitsSuperusers ? rules : rules.withoutSuperusers());
    }

    private PgServer sqlServer(
            Replication replication, ClientLog log, Periodic periodic, UnaryOperator<HbaRules> restriction) {
        NodeConfig config = parts.config();
        NodeConfig.Sql sql = config.sql();
        Optional<Integer> maxConnections = PostgresParameters.connectionsMax(settings.postgresParameters());
        Optional<Encryption> encryption = parts.certificates().ofSqlPort();
        var limits = ClientLimits.of(
                sql.maxClients(), maxConnections, settings.routerSecret() == null, encryption.isPresent());
        Optional<HbaFile> rules = ComponentSettings.hbaFile(config, parts.certificates());
        rules.ifPresent(file -> {
            file.watch(periodic);
            parts.view().warnings().add("login rules", file::warnings);
        });
        var port = new PgServer.Settings(
                sql.host(),
                sql.port(),
                sql.defaultReadLevel(),
                sql.timeout(),
                limits.clients(),
                maxConnections.orElse(Limits.BACKENDS_MAX),
                PgServer.Settings.FREQUENT_LOGINS,
                limits.unauthenticated(),
                ClientLimits.memoryBytes(),
                settings.routerSecret(),
                () -> restriction.apply(rules.map(HbaFile::get).orElse(HbaRules.DEFAULT)));
        return new PgServer(parts.vertx(), port, encryption.orElse(null), replication, log);
    }

    void listen(PgServer server, EventLoops loops) throws IOException {
        Blocking.await(
                server.start(loops.sessions()),
                PORT_MAX,
                "The SQL port " + parts.config().sql().port() + " cannot be opened");
    }

    SqlService httpService(PgServer server) {
        NodeConfig.Sql sql = parts.config().sql();
        return new SqlService(server, sql.defaultReadLevel(), sql.timeout());
    }
}
