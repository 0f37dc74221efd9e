package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Compares the complete databases of all nodes: all rows, the positions of all sequences and the catalog. */
final class DatabaseComparison {
    private static final Duration EQUAL_MAX = Duration.ofSeconds(40);

    private static final String USERS_SCHEMA = " !~ '^(pg_.*|information_schema|omnisql)$' ";

    /** Queries that return equal text for equal databases. They omit object ids, which differ between nodes. */
    private static final List<String> CATALOG = List.of(
            "SELECT format('relation %s kind=%s persistence=%s owner=%s acl=%s options=%s identity=%s rls=%s comment=%s', c.oid::regclass,"
                    + " c.relkind, c.relpersistence, c.relowner::regrole, c.relacl, c.reloptions, c.relreplident, c.relrowsecurity,"
                    + " obj_description(c.oid, 'pg_class')) FROM pg_class c"
                    + " WHERE c.relkind <> 't' AND c.relnamespace::regnamespace::text" + USERS_SCHEMA,
            "SELECT format('column %s.%s %s %s notnull=%s default=%s generated=%s identity=%s dropped=%s missing=%s', c.oid::regclass,"
                    + " a.attnum, a.attname, format_type(a.atttypid, a.atttypmod), a.attnotnull, pg_get_expr(d.adbin, d.adrelid),"
                    + " a.attgenerated, a.attidentity, a.attisdropped, a.attmissingval)"
                    + " FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid"
                    + " LEFT JOIN pg_attrdef d ON (d.adrelid, d.adnum) = (a.attrelid, a.attnum)"
                    + " WHERE a.attnum > 0 AND c.relkind IN ('r', 'p', 'v', 'm', 'c') AND c.relnamespace::regnamespace::text"
                    + USERS_SCHEMA,
            "SELECT format('constraint %s %s %s valid=%s', n.conrelid::regclass, n.conname, pg_get_constraintdef(n.oid), n.convalidated)"
                    + " FROM pg_constraint n WHERE n.connamespace::regnamespace::text" + USERS_SCHEMA,
            "SELECT format('index %s valid=%s', pg_get_indexdef(i.indexrelid), i.indisvalid) FROM pg_index i JOIN pg_class c"
                    + " ON c.oid = i.indexrelid WHERE c.relnamespace::regnamespace::text" + USERS_SCHEMA,
            "SELECT format('trigger %s enabled=%s', pg_get_triggerdef(t.oid), t.tgenabled) FROM pg_trigger t WHERE NOT t.tgisinternal",
            "SELECT format('view %s.%s %s', schemaname, viewname, definition) FROM pg_views WHERE schemaname"
                    + USERS_SCHEMA,
            "SELECT format('function %s acl=%s %s', p.oid::regprocedure, p.proacl, pg_get_functiondef(p.oid)) FROM pg_proc p"
                    + " WHERE p.prokind <> 'a' AND p.pronamespace::regnamespace::text" + USERS_SCHEMA,
            "SELECT format('type %s %s %s', t.oid::regtype, t.typtype, (SELECT array_agg(e.enumlabel ORDER BY e.enumsortorder)"
                    + " FROM pg_enum e WHERE e.enumtypid = t.oid)) FROM pg_type t WHERE t.typnamespace::regnamespace::text"
                    + USERS_SCHEMA,
            "SELECT format('schema %s owner=%s acl=%s', nspname, nspowner::regrole, nspacl) FROM pg_namespace WHERE nspname"
                    + USERS_SCHEMA,
            "SELECT format('policy %s', p) FROM pg_policies p",
            "SELECT format('role %s super=%s login=%s createrole=%s createdb=%s limit=%s password=%s settings=%s', rolname, rolsuper,"
                    + " rolcanlogin, rolcreaterole, rolcreatedb, rolconnlimit, md5(rolpassword), (SELECT array_agg(s.setconfig)"
                    + " FROM pg_db_role_setting s WHERE s.setrole = a.oid)) FROM pg_authid a WHERE rolname !~ '^(pg_|omnisql_)'");

    private final TestCluster cluster;

    DatabaseComparison(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Waits until the databases are equal. Fails with the different lines after a time that is enough for the last
     * entries and for the correction of sequences.
     */
    void assertEqual() {
        cluster.awaitReady();
        try {
            Awaitility.await()
                    .atMost(EQUAL_MAX)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(500))
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .until(this::areEqual);
        } catch (ConditionTimeoutException late) {
            fail();
        }
    }

    private boolean areEqual() throws SQLException {
        List<String> first = dump(cluster.ids().getFirst());
        for (int id : cluster.ids().subList(1, cluster.ids().size())) {
            if (!dump(id).equals(first)) {
                return false;
            }
        }
        return true;
    }

    private void fail() {
        try {
            List<String> first = dump(cluster.ids().getFirst());
            for (int id : cluster.ids()) {
                List<String> own = dump(id);
                List<String> missing = new ArrayList<>(first);
                missing.removeAll(own);
                List<String> added = new ArrayList<>(own);
                added.removeAll(first);
                assertThat(added)
                        .as("only at node %d; only at the first node: %s", id, missing)
                        .isEmpty();
                assertThat(missing).as("not at node %d", id).isEmpty();
            }
        } catch (SQLException e) {
            throw new AssertionError("A node's PostgreSQL does not answer", e);
        }
    }

    /** Returns the complete database of the node as lines of text. */
    List<String> dump(int id) throws SQLException {
        try (PostgresSession connection = cluster.node(id).connectToPostgres()) {
            List<String> lines = new ArrayList<>();
            for (String query : CATALOG) {
                lines.addAll(TestCluster.query(connection, query + " ORDER BY 1"));
            }
            String relations =
                    "SELECT format('%I.%I', n.nspname, c.relname) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
                            + " WHERE (c.relpersistence = 'p' OR c.relkind = 'S') AND n.nspname" + USERS_SCHEMA
                            + "AND c.relkind IN ";
            for (String table : TestCluster.query(connection, relations + "('r', 'm') ORDER BY 1")) {
                lines.addAll(TestCluster.query(
                        connection,
                        "SELECT '" + table.replace("'", "''") + " ' || t::text FROM " + table + " t ORDER BY 1"));
            }
            for (String sequence : TestCluster.query(connection, relations + "('S') ORDER BY 1")) {
                lines.add("sequence " + sequence + " "
                        + TestCluster.query(connection, "SELECT last_value, is_called FROM " + sequence));
            }
            return lines;
        }
    }
}
