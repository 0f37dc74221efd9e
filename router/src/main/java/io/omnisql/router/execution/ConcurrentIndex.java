package io.omnisql.router.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.change.SchemaChange;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jboss.logging.Logger;

/**
 * CREATE INDEX CONCURRENTLY. The groups build an index for each range under a preliminary name, outside of any transaction. Then one short
 * transaction gives these their names, and a plain CREATE INDEX on a sharded table adopts them. The history gets the plain statement.
 */
final class ConcurrentIndex {
    private static final Logger LOG = Logger.getLogger(ConcurrentIndex.class);
    private static final String UNFINISHED = "omnisql_unfinished_";

    /** The name and the meaning of the index that the transaction has created. */
    private static final String CREATED = """
            SELECT relname, indrelid, indkey, indexprs, indpred FROM pg_catalog.pg_index JOIN pg_catalog.pg_class c ON c.oid = indexrelid
            WHERE c.xmin = pg_catalog.pg_current_xact_id()::pg_catalog.xid""";

    /** The ranges of a sharded table, or else the table itself. */
    private static final String PARTS = """
            SELECT coalesce(inhrelid::pg_catalog.regclass, given), relation IS NOT NULL FROM CAST($1 AS pg_catalog.regclass) AS given
            LEFT JOIN omnisql.sharded_table ON relation = given LEFT JOIN pg_catalog.pg_inherits ON inhparent = relation""";

    /** The indexes with a prefix, their final names if they belong to a range, and their tables. */
    private static final String BUILT = """
            SELECT i.oid::pg_catalog.regclass, pg_catalog.concat(t.relname, '_', i.oid), indrelid::pg_catalog.regclass
            FROM pg_catalog.pg_index JOIN pg_catalog.pg_class i ON i.oid = indexrelid JOIN pg_catalog.pg_class t ON t.oid = indrelid
            WHERE pg_catalog.starts_with(i.relname, $1)""";

    private final Targets targets;
    private final Map<String, String> unguarded;
    private final Request plain;
    private final Tokens statement;
    private final String prefix =
            UNFINISHED + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "_";
    private final List<Integer> begun = new ArrayList<>();
    private boolean isSharded;

    ConcurrentIndex(Targets targets, Map<String, String> unguarded, Request plain) {
        this.targets = targets;
        this.unguarded = unguarded;
        this.plain = plain;
        this.statement = Tokens.of(plain.statement().sql());
    }

    /** A CREATE INDEX or DROP INDEX without its CONCURRENTLY; empty for any other statement. */
    static Optional<Request> plainFormOf(Request request) {
        Outline outline = request.outline();
        int at = outline.has(1, "unique") ? 3 : 2;
        return (outline.has(0, "create") || outline.has(0, "drop"))
                        && outline.has(at - 1, "index")
                        && outline.has(at, "concurrently")
                ? Optional.of(request.withText(Tokens.of(request.statement().sql())
                        .edit()
                        .replace(at, at + 1, "")
                        .toString()))
                : Optional.empty();
    }

    /**
     * Builds and names the indexes, for a transaction that has no parts yet.
     *
     * @return whether the groups must still run the plain statement
     */
    boolean build(Transaction transaction) throws IOException {
        List<Row> created = addTo(transaction.change());
        if (created.isEmpty()) { // IF NOT EXISTS.
            return true;
        }
        String name = created.getFirst().text(0);
        List<Integer> groups = transaction.change().layout().groups();
        transaction.rollBack(); // A build waits for older transactions, also for the one that has the lock for changes.
        for (int group : groups) {
            begun.add(group);
            buildIn(session(group, unguarded), name);
        }
        SchemaChange change = transaction.change();
        if (!addTo(change).equals(created)) {
            throw changed();
        }
        for (Target target :
                transaction.joinAll(change.layout().groups(), unguarded).values()) {
            rename(target, name);
        }
        return isSharded;
    }

    private List<Row> addTo(SchemaChange change) throws IOException {
        change.add(Everywhere.step(plain, session(Layout.FIRST_GROUP, unguarded).backend()));
        return change.preview(CREATED);
    }

    /** A range that is newer than the build gets its index from the plain statement. */
    private void rename(Target target, String name) throws IOException {
        List<Row> built = target.backend().query(BUILT + " AND indisvalid", prefix);
        if (!isSharded && built.size() != 1) {
            throw changed();
        }
        for (Row index : built) {
            execute(
                    target,
                    "ALTER INDEX %s RENAME TO %s"
                            .formatted(index.text(0), Names.quoted(isSharded ? index.text(1) : name)));
        }
    }

    private static SqlFailure changed() {
        return new SqlFailure(SqlError.withHint(
                SqlState.SERIALIZATION_FAILURE,
                "the table or the groups have changed while the index was built",
                "Repeat the statement."));
    }

    private void buildIn(Target target, String name) throws IOException {
        int start = statement.find("on") + 1;
        if (statement.has(start, "only")) {
            throw Sql.unsupported("CREATE INDEX CONCURRENTLY cannot use ONLY in a sharded database", "Leave ONLY out.");
        }
        int end = statement.afterName(start);
        List<Row> parts =
                target.backend().query(PARTS, statement.slice(start, end).toString());
        isSharded = parts.getFirst().flag(1);
        for (Row leftOver : target.backend().query(BUILT, UNFINISHED)) {
            if (parts.stream().anyMatch(part -> part.text(0).equals(leftOver.text(2)))) {
                execute(target, "DROP INDEX CONCURRENTLY IF EXISTS " + leftOver.text(0));
            }
        }
        for (int i = 0; i < parts.size(); i++) {
            String head = "CONCURRENTLY " + prefix + i + " ON " + parts.get(i).text(0);
            try {
                execute(
                        target,
                        statement
                                .edit()
                                .replace(statement.find("index") + 1, end, head)
                                .toString());
            } catch (SqlFailure e) {
                SqlError error = e.error();
                throw new SqlFailure(new SqlError(
                        error.sqlState(), error.message().replace(prefix + i, name), error.detail(), error.hint()));
            }
        }
    }

    /** Drops the indexes after the transaction has failed. It does not wait for long transactions: the next build on the table drops what is left. */
    void discard() {
        for (int group : begun) {
            try {
                Backend session = session(
                                group, SessionParameters.with(unguarded, "lock_timeout", Transaction.LOCK_TIMEOUT))
                        .backend();
                for (Row index : session.query(BUILT, prefix)) {
                    session.execute("DROP INDEX CONCURRENTLY IF EXISTS " + index.text(0));
                }
            } catch (IOException | SqlFailure e) {
                LOG.warnf("An unfinished index stays: group=%d prefix=%s cause=%s", group, prefix, e.getMessage());
            }
        }
    }

    /** The catalogs must be those of the leader, whatever the client's read level is. */
    private Target session(int group, Map<String, String> settings) throws IOException {
        Target target = targets.group(group);
        target.settings()
                .apply(SessionParameters.with(
                        settings, ClientSettings.PREFIX + ClientSettings.READ_LEVEL, ReadLevel.LINEARIZABLE.text()));
        return target;
    }

    private void execute(Target target, String sql) throws IOException {
        targets.during(List.of(target), () -> target.backend().execute(sql));
    }
}
