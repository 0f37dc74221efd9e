package io.omnisql.node.cluster.campaign.feature;

import io.omnisql.testkit.TestCluster;
import java.sql.SQLException;
import java.util.Random;

/** Creates large objects that span many pages, and overwrites their beginnings. */
final class LargeObjects implements Feature {
    private final Ledger ledger = new Ledger();

    @Override
    public void start(TestCluster cluster) throws SQLException {
        cluster.execute("CREATE TABLE document (number bigint, content oid)");
    }

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        ledger.write(number -> clients.run(
                "INSERT INTO document VALUES (%1$d, lo_from_bytea(0, repeat('%1$d,', 10000)::bytea))".formatted(number),
                "SELECT lo_put(content, 0, 'new') FROM document WHERE number = " + number));
    }

    @Override
    public void check(TestCluster cluster) throws SQLException {
        ledger.assertKept("large objects", cluster.query("""
                SELECT number FROM document
                WHERE lo_get(content) = overlay(repeat(number || ',', 10000) PLACING 'new' FROM 1)::bytea"""));
    }
}
