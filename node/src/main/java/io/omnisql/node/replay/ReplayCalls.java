package io.omnisql.node.replay;

import io.omnisql.node.pgclient.BackendBuffer;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.replay.TableDescription.Protection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Calls of the functions in replay.sql, sent together. */
final class ReplayCalls {
    private static final byte[] UNNAMED = {};
    private static final int BYTEA = 17;
    private static final int INT8 = 20;
    private static final int OID = 26;
    private static final int INT4_ARRAY = 1007;
    private static final int TEXT_ARRAY = 1009;

    /**
     * Keeps parameters, including the token, out of PostgreSQL's messages. Clients can change this setting, and their functions can read
     * the messages.
     */
    private static final String HIDE_PARAMETERS = "SET LOCAL log_parameter_max_length_on_error = 0";

    /** Follows a client's code at once. That code may have changed settings, such as the encoding in which PostgreSQL reads the next call. */
    private static final String RESET_SETTINGS = "RESET ALL";

    /** An object is in use, a lock is not available, the descriptions of tables are outdated. */
    private static final List<String> TRANSIENT = List.of("55006", "55P03", "OM004");

    private final PostgresSession session;
    private final byte[] token;
    private static final Statements NOTHING = new Statements();

    private final List<Statements> sent = new ArrayList<>();

    private boolean hasDeferred;

    ReplayCalls(PostgresSession session, byte[] token) {
        this.session = session;
        this.token = token.clone();
    }

    /** Adds statements that cannot run a client's code. */
    void add(Statements statements, @Nullable Long knownUntil) {
        call("SELECT omnisql.replay($1, $2, $3, $4)", statements, knownUntil, null);
    }

    /** Adds statements for one table. */
    void add(Statements statements, TableDescription table, Protection protection) {
        control("SET CONSTRAINTS ALL DEFERRED"); // A single statement on the leader may have swapped unique values.
        hasDeferred = true;
        String function = protection == Protection.AS_OWNER ? "replay_as_owner" : "replay_unchecked";
        call("SELECT omnisql." + function + "($1, $2, $3, $4, $5)", statements, table.knownUntil(), table.id());
        if (protection == Protection.AS_OWNER) {
            control(RESET_SETTINGS);
        }
    }

    /**
     * Makes PostgreSQL check the deferred constraints now, with the rights of the session's role: a client's function may have deferred
     * code too.
     */
    void checkConstraints(String slots) throws IOException, DivergenceException {
        if (hasDeferred) {
            hasDeferred = false;
            control("SET CONSTRAINTS ALL IMMEDIATE");
            control(RESET_SETTINGS);
            execute(slots);
        }
    }

    /** The same in the middle of a transaction, where values may still be duplicates. If they are, the checks stay pending. */
    void tryCheckConstraints(String slots) throws IOException {
        if (!hasDeferred) {
            return;
        }
        session.execute("SAVEPOINT early_check");
        try {
            checkConstraints(slots);
        } catch (DivergenceException notUniqueYet) {
            session.execute("ROLLBACK TO early_check");
            hasDeferred = true;
        }
        session.execute("RELEASE early_check");
    }

    /** Sends all added statements and waits for the answers. */
    void execute(String slots) throws IOException, DivergenceException {
        if (sent.isEmpty()) {
            return;
        }

        session.out().sync();
        int completed = 0;
        PostgresError error = null;
        String object = "";
        BackendBuffer in = session.in();
        while (session.next() != 'Z') {
            if (in.type() == 'C') {
                completed++;
            } else if (in.type() == 'E' && error == null) {
                error = in.error();
                object = object(in, completed);
            }
        }
        sent.clear();
        if (error != null) {
            throw translated(error, object, slots);
        }
    }

    /** Returns the error if a retry may succeed. Throws otherwise: then only a snapshot gets this node past the transaction. */
    static PostgresError translated(PostgresError error, String object, String slots) throws DivergenceException {
        boolean isTransient = switch (error.sqlState().substring(0, 2)) {
            case "08", "26", "40", "53", "57", "58", "72", "F0" -> true;
            default -> TRANSIENT.contains(error.sqlState());
        };
        if (isTransient) {
            return error;
        }
        throw new DivergenceException(object, slots, error.serverMessage(), error);
    }

    private void call(String sql, Statements statements, @Nullable Long knownUntil, @Nullable Long table) {
        control(HIDE_PARAMETERS);
        int[] types = table == null
                ? new int[] {BYTEA, INT8, TEXT_ARRAY, INT4_ARRAY}
                : new int[] {BYTEA, INT8, OID, TEXT_ARRAY, INT4_ARRAY};
        session.out().parse(UNNAMED, sql, types);
        var formats = new int[types.length];
        Arrays.fill(formats, 1);
        int bind = session.out().bindStart(UNNAMED, formats);
        session.out().bindValue(token);
        session.out()
                .bindValue(
                        knownUntil == null
                                ? null
                                : ByteBuffer.allocate(Long.BYTES)
                                        .putLong(knownUntil)
                                        .array());
        if (table != null) {
            session.out()
                    .bindValue(ByteBuffer.allocate(Integer.BYTES)
                            .putInt(table.intValue())
                            .array());
        }
        statements.bindTexts(session.out());
        statements.bindCounts(session.out());
        session.out().bindEnd(bind, List.of());
        session.out().execute();
        sent.add(statements);
    }

    private void control(String sql) {
        session.out().parse(UNNAMED, sql, new int[0]).bindText(UNNAMED).execute();
        sent.add(NOTHING);
    }

    private String object(BackendBuffer in, int step) {
        Statements statements = sent.get(Math.min(step, sent.size() - 1));
        String table = in.errorField('t');
        if (table != null) {
            return SqlText.qualified(String.valueOf(in.errorField('s')), table);
        }
        String detail = in.errorField('D');
        boolean isNumber = detail != null && detail.matches("\\d{1,9}");
        return statements.object(isNumber ? Integer.parseInt(detail) : 0);
    }
}
