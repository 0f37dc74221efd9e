package io.omnisql.router.commit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The row that says whether a transaction across groups is committed. It is in the group that is the transaction's home. */
public record Decision(int home, String id) {
    /** A coordinator trusts what it reads only for a fraction of this time, so a row that is missing has never existed. */
    static final Duration KEPT = Duration.ofMinutes(10);

    /** The names of a group's prepared transactions. */
    static final String PREPARED = "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()";

    private static final Pattern NAME = Pattern.compile("omnisql:(\\d{1,9}):([0-9a-f]{64}):\\d+");
    private static final String COMMITTED = """
            SELECT encode(id, 'hex') FROM omnisql.decision
            WHERE is_committed AND id = ANY (ARRAY(SELECT decode(unnest($1::text[]), 'hex')))""";

    /** The decision for a prepared transaction, if a router has named it. */
    public static Optional<Decision> of(String preparedName) {
        Matcher parts = NAME.matcher(preparedName);
        return parts.matches()
                ? Optional.of(new Decision(Integer.parseInt(parts.group(1)), parts.group(2)))
                : Optional.empty();
    }

    /** The decisions for the prepared transactions in the groups of these sessions. */
    public static Set<Decision> preparedIn(Collection<Backend> sessions) throws IOException {
        return Backend.executeAll(sessions, PREPARED).stream()
                .flatMap(row -> of(row.text(0)).stream())
                .collect(Collectors.toSet());
    }

    /** Those of the decisions that this home has committed. The session must be one there. */
    public static List<Decision> committedAmong(Set<Decision> decisions, int home, Backend session) throws IOException {
        List<String> ids = decisions.stream()
                .filter(decision -> decision.home == home)
                .map(Decision::id)
                .toList();
        return ids.isEmpty()
                ? List.of()
                : session.query(COMMITTED, Sql.array(ids)).stream()
                        .map(row -> new Decision(home, row.text(0)))
                        .toList();
    }

    /** The name under which a participant is prepared. */
    String preparedName(int participant) {
        return "omnisql:" + home + ":" + id + ":" + participant;
    }

    /** Aborts the transaction unless it is committed. While the home's transaction is open, this fails with 55P03: no timeout decides. */
    boolean settle(Groups groups) {
        return groups.ask(home, system -> {
            system.execute("BEGIN; SET LOCAL lock_timeout = '200ms'");
            boolean isCommitted = system.row("""
                            INSERT INTO omnisql.decision AS d (id, is_committed) VALUES (decode($1, 'hex'), false)
                            ON CONFLICT (id) DO UPDATE SET is_committed = d.is_committed RETURNING is_committed""", id).flag(0);
            system.execute("COMMIT");
            return isCommitted;
        });
    }

    /** Settles the transaction, and ends one of its prepared parts accordingly. Returns whether it is committed. */
    @CanIgnoreReturnValue
    boolean resolve(Groups groups, int group, String preparedName) {
        boolean isCommitted = settle(groups);
        return groups.ask(group, system -> {
            apply(system, preparedName, isCommitted);
            return isCommitted;
        });
    }

    /** Ends a prepared transaction. It is no error if another router has done that. */
    static void apply(Backend session, String preparedName, boolean isCommitted) throws IOException {
        try {
            session.execute((isCommitted ? "COMMIT" : "ROLLBACK") + " PREPARED " + Sql.literal(preparedName));
        } catch (SqlFailure e) {
            if (!e.error().sqlState().equals(SqlState.UNDEFINED_OBJECT)) {
                throw e;
            }
        }
    }
}
