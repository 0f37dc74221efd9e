package io.omnisql.node.cluster.random;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** One client whose random statements run in a cluster and in a plain PostgreSQL. Both must give the same results. */
final class ComparedClient {
    private final TestCluster cluster;
    private final PlainPostgres plain;
    private final String schemaName;
    private final RandomClient client;
    private final Random random;
    private final List<String> script = new ArrayList<>();
    private boolean isPrepared;

    ComparedClient(TestCluster cluster, PlainPostgres plain, String schemaName, long seed) {
        this.cluster = cluster;
        this.plain = plain;
        this.schemaName = schemaName;
        this.client = new RandomClient(seed, 4);
        this.random = new Random(seed);
    }

    /** Returns the executed statements with PostgreSQL's results as comments. */
    List<String> script() {
        return script;
    }

    /** Executes at least {@code count} statements on changing nodes. Fails at the first difference. */
    void run(int count) throws SQLException {
        int end = script.size() + count;
        boolean isFirst = true;
        while (script.size() < end) {
            int node = random.nextInt(cluster.ids().size()) + 1;
            isPrepared = random.nextBoolean();
            String level = random.nextBoolean() ? "leader" : "linearizable";
            try (Connection expected = plain.connect();
                    Connection actual = cluster.connect(node, level)) {
                script.add("-- Node " + node + ", read level " + level + (isPrepared ? ", prepared statements" : ""));
                if (isFirst) {
                    compare("CREATE SCHEMA " + schemaName, expected, actual);
                }
                compare("SET search_path = " + schemaName, expected, actual);
                if (isFirst) {
                    for (String sql : RandomClient.common()) {
                        compare(sql, expected, actual);
                    }
                }
                isFirst = false;
                client.connected();
                do {
                    step(expected, actual);
                } while (!client.isIdle() || (script.size() < end && random.nextInt(8) > 0));
                for (String query : client.comparableRows()) {
                    compare(query, expected, actual);
                }
            }
        }
    }

    private void step(Connection expected, Connection actual) throws SQLException {
        Step step = client.next();
        Outcome found = Outcome.of(actual, step, isPrepared);
        Outcome right = Outcome.of(expected, step, isPrepared);
        record(step, right);
        check(step.sql(), right, found, step.isComparable());
        if (right.state() == null) {
            client.succeeded();
        } else {
            client.failed();
        }
    }

    private void record(Step step, Outcome outcome) {
        String data = step.copied() == null ? "" : "\n" + step.copied() + "\\.";
        script.add(step.sql() + "; -- " + outcome.toString().replace("\n", " ") + data);
    }

    private void compare(String sql, Connection expected, Connection actual) {
        Outcome right = Outcome.of(expected, sql);
        script.add(sql + ";");
        check(sql, right, Outcome.of(actual, sql), true);
    }

    private static void check(String sql, Outcome right, Outcome found, boolean comparesRows) {
        if (!right.equals(found, comparesRows)) {
            throw new AssertionError("%s%n  plain PostgreSQL: %s%n  cluster: %s".formatted(sql, right, found));
        }
    }
}
