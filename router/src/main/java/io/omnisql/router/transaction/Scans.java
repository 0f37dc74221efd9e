package io.omnisql.router.transaction;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Memory;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of postgres_fdw in one transaction that a ROLLBACK TO can damage. It opens them only when a client's cursor reaches a range, so
 * the client's cursor can outlast them. A lost one is opened again, and must repeat its rows so far.
 */
public final class Scans {
    /** While this setting is on, a second scan of a large table starts elsewhere. */
    public static final String SYNCHRONIZED = "synchronize_seqscans";

    private static final int SCAN_BYTES = 256;

    /** One of those cursors. Its texts are raw. */
    public final class Scan {
        private final String name;
        private final StatementSnapshot owner;
        private final String declare;

        /** Empty if it locks rows. */
        private final String opening;

        private final Checksum sent = new CRC32C();
        private long rows;
        private Subtransaction openedIn = transaction.subtransaction();
        private Subtransaction fetchedIn = openedIn;

        private Scan(String name, StatementSnapshot owner, String declare, String opening) {
            this.name = name;
            this.owner = owner;
            this.declare = declare;
            this.opening = opening;
        }

        /** The statement of postgres_fdw. */
        public String declare() {
            return declare;
        }

        /** Passes the group's current DataRow to postgres_fdw, and counts it. */
        public void passRow(Backend group, Channel fdw) throws IOException {
            try {
                group.channel().passToAll(List.of(fdw), sent);
            } catch (IOException e) {
                fdw.close();
                throw e;
            }
            rows++;
            fetchedIn = transaction.subtransaction();
        }

        /** Whether a rollback has ended it, so that it needs {@link #reopen}. */
        public boolean isLost() {
            return !opening.isEmpty() && openedIn.isRolledBack();
        }

        /** Brings it back to its position. An error of the group is {@link Rejected}. */
        public void reopen(Backend group) throws IOException {
            var repeated = new CRC32C();
            Buffer error = null;
            group.send(FrontendMessage.query(opening + "; FETCH " + rows + " FROM " + name));
            for (char type = group.next(); type != 'Z'; type = group.next()) {
                if (type == 'D') {
                    group.channel().passToAll(List.of(), repeated);
                } else if (type == 'E') {
                    error = group.error();
                }
            }
            if (error != null) {
                throw new Rejected(error);
            }
            if (repeated.getValue() != sent.getValue()) {
                throw cannotContinue("its rows or their order have changed");
            }
            openedIn = transaction.subtransaction();
        }

        private long bytes() {
            return (long) SCAN_BYTES + declare.length() + opening.length();
        }
    }

    private final Transaction transaction;
    private final Memory.Account memory;
    private final Map<String, Scan> open = new HashMap<>();

    Scans(Transaction transaction, Memory memory) {
        this.transaction = transaction;
        this.memory = memory.new Account();
    }

    /** Notes one with the statements that open it. The snapshot identifies the client's statement. */
    public void add(String name, StatementSnapshot owner, String declare, String opening) {
        var scan = new Scan(name, owner, declare, opening);
        if (!memory.add(scan.bytes())) {
            throw new SqlFailure(Errors.TOO_LARGE);
        }
        open.put(name, scan);
    }

    /** Notes one that locks rows, and so cannot be opened again. */
    public void addLocking(String name, StatementSnapshot owner) {
        add(name, owner, "", "");
    }

    /** The one with this name in the groups, if it was noted. */
    public @Nullable Scan get(String name) {
        return open.get(name);
    }

    /** postgres_fdw reads ahead, so a rollback also frees the locks of rows that the client has yet to fetch. */
    public void checkLocks(StatementSnapshot owner) {
        for (Scan scan : open.values()) {
            if (scan.owner.equals(owner) && scan.opening.isEmpty() && scan.fetchedIn.isRolledBack()) {
                throw cannotContinue("it locks rows");
            }
        }
    }

    private static SqlFailure cannotContinue(String cause) {
        return Sql.unsupported(
                "a cursor across groups cannot continue after the rollback of a fetch, because " + cause,
                "Fetch before you set the savepoint.");
    }

    /** Forgets one that postgres_fdw has closed. */
    public void remove(String name) {
        Scan removed = open.remove(name);
        if (removed != null) {
            boolean _ = memory.add(-removed.bytes());
        }
    }

    void clear() {
        open.clear();
        memory.set(0);
    }
}
