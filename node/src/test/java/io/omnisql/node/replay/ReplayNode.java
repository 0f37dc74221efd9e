package io.omnisql.node.replay;

import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.TestPostgres;
import io.omnisql.node.replay.ChangeReplayer.DecidedChanges;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** A PostgreSQL with the node's functions, roles {@code app} and {@code owner}, and a replayer over a session of {@code app}. */
final class ReplayNode implements AutoCloseable {
    private static final byte[] TOKEN = {1, 2, 3};

    final TestPostgres postgres = TestPostgres.start();
    final PostgresSession superuser;
    final PostgresSession owner;
    final PostgresSession session;
    final ChangeReplayer replayer;

    ReplayNode() throws IOException {
        DatabaseBootstrap.prepare(postgres.instance());
        superuser = postgres.session(DatabaseBootstrap.DATABASE);
        superuser.execute("CREATE ROLE app LOGIN; CREATE ROLE owner LOGIN; GRANT owner TO app;"
                + " GRANT ALL ON SCHEMA public TO owner, app; GRANT CREATE ON DATABASE omnisql TO owner");
        superuser.execute("INSERT INTO omnisql.ledger_token (hash) VALUES (sha256('\\x010203'))");
        owner = postgres.session("owner", DatabaseBootstrap.DATABASE);
        session = postgres.session("app", DatabaseBootstrap.DATABASE);
        session.execute("SET synchronous_commit = off");
        replayer = new ChangeReplayer(session, TOKEN);
    }

    /** Executes statements as the owner of the tables. */
    ReplayNode owned(String... statements) throws IOException {
        for (String statement : statements) {
            owner.execute(statement);
        }
        replayer.forgetTables();
        return this;
    }

    /** Applies all changes in one transaction of PostgreSQL. */
    void apply(ChangesBuilder... transactions) throws IOException, DivergenceException {
        var decided = new java.util.ArrayList<DecidedChanges>();
        for (ChangesBuilder transaction : transactions) {
            decided.add(transaction.at(7 + decided.size()));
        }
        session.execute("BEGIN");
        try {
            replayer.apply(decided);
            session.execute("COMMIT");
        } catch (IOException | DivergenceException | RuntimeException e) {
            session.execute("ROLLBACK");
            throw e;
        }
    }

    /** Returns the result of a query as superuser, with commas between columns and semicolons between rows. */
    String value(String query) throws IOException {
        return superuser.rows(query).stream().map(row -> String.join(",", row)).collect(Collectors.joining(";"));
    }

    /** Returns how often the replaying session has looked up a value that the table stores outside its rows. */
    long largeValuesRead(String table) throws IOException {
        session.execute("SELECT pg_stat_force_next_flush()");
        return Long.parseLong(
                value("SELECT s.idx_scan FROM pg_stat_all_tables s JOIN pg_class c ON c.reltoastrelid = s.relid"
                        + " WHERE c.oid = '" + table + "'::regclass"));
    }

    /** Returns the sorted rows of a table as text. */
    List<String> rows(String table) throws IOException {
        return superuser.rows("SELECT (r.*)::text FROM " + table + " r ORDER BY 1").stream()
                .map(row -> String.valueOf(row[0]))
                .toList();
    }

    @Override
    public void close() {
        session.close();
        owner.close();
        superuser.close();
        postgres.close();
    }
}
