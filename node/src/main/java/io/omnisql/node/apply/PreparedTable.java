package io.omnisql.node.apply;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.PreparedRefusal;
import io.omnisql.node.transaction.TransactionEntry.Finish;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.node.transaction.TransactionEntryCodec;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Stores the entries of clients' prepared transactions until they are finished. Uses the ledger's session. */
final class PreparedTable {
    private static final TransactionEntryCodec CODEC = new TransactionEntryCodec(1 << 30);

    private final PostgresSession session;

    PreparedTable(PostgresSession session) {
        this.session = session;
    }

    /** Adds the statement that stores an entry to an open transaction of the ledger. */
    static void insert(Pipeline pipeline, Prepare entry) {
        RequestId id = entry.requestId();
        pipeline.control(
                0,
                "INSERT INTO omnisql.prepared_transactions VALUES ($1, $2, to_regrole(quote_ident($3)), $4::xid,"
                        + " to_timestamp($5::bigint / 1e6), $6::bigint, $7::bigint, $8::bigint, decode($9, 'hex'))",
                entry.gid(),
                entry.state().name(),
                entry.state().owner(),
                Long.toString(entry.state().xid()),
                Long.toString(entry.transaction().timeMicros()),
                Long.toString(id.sessionHigh()),
                Long.toString(id.sessionLow()),
                Long.toString(id.sequence()),
                HexFormat.of().formatHex(CODEC.encode(entry)));
    }

    /** Adds the statement that deletes an entry to an open transaction of the ledger. */
    static void delete(Pipeline pipeline, Prepare entry) {
        pipeline.control(0, "SELECT omnisql.forget_prepared($1)", entry.state().name());
    }

    /** The clients' names of all stored transactions, the oldest first. */
    List<String> gids() throws IOException {
        return session.rows("SELECT gid FROM omnisql.prepared_transactions ORDER BY prepared_at").stream()
                .map(row -> String.valueOf(row[0]))
                .toList();
    }

    /** Reads an entry, which must exist. */
    Prepare get(String gid) throws IOException {
        String hex =
                session.single("SELECT encode(entry, 'hex') FROM omnisql.prepared_transactions WHERE gid = $1", gid);
        return (Prepare) Objects.requireNonNull(
                TransactionEntryCodec.decode(HexFormat.of().parseHex(hex)));
    }

    /** Why the entry cannot be stored; null if it can. */
    @Nullable
    SqlError refusal(Prepare entry) throws IOException {
        List<String> gids = gids();
        if (gids.contains(entry.gid())) {
            return PreparedRefusal.IN_USE.error(entry.gid());
        }
        return gids.size() < PostgresInstance.PREPARED_TRANSACTIONS_MAX
                ? null
                : PreparedRefusal.TOO_MANY.error(entry.gid());
    }

    /** Why the transaction cannot be finished; null if it can. No client is a superuser, so a role that administers the owner may also do it. */
    @Nullable
    SqlError refusal(Finish entry) throws IOException {
        var rows = session.rows(
                "SELECT o.oid IS NULL OR o.oid = r.oid OR pg_has_role(r.oid, o.oid, 'MEMBER WITH ADMIN OPTION')"
                        + " FROM omnisql.prepared_transactions p LEFT JOIN pg_authid o ON o.oid = p.owner"
                        + " LEFT JOIN pg_authid r ON r.rolname = $2 WHERE p.gid = $1",
                entry.gid(),
                entry.role());
        if (rows.isEmpty()) {
            return PreparedRefusal.MISSING.error(entry.gid());
        }
        return "t".equals(rows.getFirst()[0]) ? null : PreparedRefusal.NOT_OWNER.error(entry.gid());
    }
}
