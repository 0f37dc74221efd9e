package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

/** More clients than backends. Two of three have a tenant, which each of their writes must carry. */
final class Pressure implements Feature {
    private static final int CLIENTS = 50;
    private static final int WRITES_PER_STEP = 10;

    private final Ledger ledger = new Ledger();
    private final Map<Integer, Connection> sessions = new ConcurrentHashMap<>();

    @Override
    public Map<String, String> settings() {
        return Map.of("OMNISQL_POSTGRES_PARAMETERS_MAX_CONNECTIONS", "12");
    }

    @Override
    public void start(TestCluster cluster) throws SQLException {
        cluster.execute(
                "CREATE TABLE visit (number bigint, client int, tenant text DEFAULT current_setting('app.tenant', true))");
    }

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        for (int i = 0; i < WRITES_PER_STEP; i++) {
            int client = random.nextInt(CLIENTS);
            try {
                Connection session = sessionOf(client, clients);
                ledger.write(number -> execute(session, "EXECUTE visit(" + number + ")"));
            } catch (SQLException e) {
                close(client);
                throw e;
            }
        }
    }

    private Connection sessionOf(int client, Clients clients) throws SQLException {
        Connection known = sessions.get(client);
        if (known != null) {
            return known;
        }
        Connection session = clients.connect();
        sessions.put(client, session);
        execute(session, "PREPARE visit(bigint) AS INSERT INTO visit VALUES ($1, " + client + ")");
        if (client % 3 > 0) {
            execute(session, "SET app.tenant = '" + client + "'");
        }
        return session;
    }

    private void close(int client) throws SQLException {
        Connection session = sessions.remove(client);
        if (session != null) {
            session.close();
        }
    }

    @Override
    public void settle(TestCluster cluster) throws SQLException {
        for (int client : List.copyOf(sessions.keySet())) {
            close(client);
        }
    }

    @Override
    public void check(TestCluster cluster) throws SQLException {
        ledger.assertKept("writes of clients that share backends", cluster.query("SELECT number FROM visit"));
        assertThat(
                        cluster.query(
                                "SELECT * FROM visit WHERE tenant IS DISTINCT FROM CASE WHEN client % 3 > 0 THEN client::text END"))
                .as("rows with another client's tenant")
                .isEmpty();
    }
}
