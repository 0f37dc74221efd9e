package io.omnisql.router.reference;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.RowCopy;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets one session in a group change reference tables. Its transaction must call {@link #end} before it commits, or else be rolled back.
 * Only a router can get one, so no other session can make the copies differ.
 */
public final class Permit {
    /** Applies what a session has {@linkplain #sendChanges received}. It raises the errors of foreign keys and of their cascades. */
    public static final String APPLY = "SELECT omnisql.apply_changes(pg_catalog.current_setting('search_path'))";

    private static final String CHANGES = "omnisql.own_change (relation, old_row, new_row)";

    private final Backend session;
    private final String proof;

    private Permit(Groups groups, Participant part, String purpose) throws IOException {
        String transaction =
                part.session().row("SELECT pg_catalog.pg_current_xact_id()").text(0);
        this.session = part.session();
        this.proof = groups.ask(part.group(), system -> system.row("SELECT omnisql.proof($1)", transaction))
                .text(0);
        set(purpose);
    }

    /** For a client's statement in group 1, whose changes a trigger notes. */
    public static Permit toWrite(Groups groups, Backend first) throws IOException {
        return new Permit(groups, new Participant(Layout.FIRST_GROUP, first), "WRITE");
    }

    /** For the router's own statements, to which no privileges or policies of the tables apply. */
    public static Permit toCopy(Groups groups, Participant part) throws IOException {
        return new Permit(groups, part, "COPY");
    }

    /** Whether this is the error for a write without a permit. */
    public static boolean isMissing(SqlError error) {
        return error.sqlState().equals("P0004") && error.message().startsWith("this write would not reach the copies");
    }

    /** Makes it a permit to copy, and returns whether the client has changed rows. */
    public boolean endWrites() throws IOException {
        return set("COPY");
    }

    /**
     * A summary of those changes.
     *
     * @param areDeletesOfOneTable if so, a foreign key that one of them violates stays violated
     */
    public record Changes(long count, boolean areDeletesOfOneTable) {}

    /** Only after {@link #endWrites}. */
    public Changes changes() throws IOException {
        Row row = session.row("""
                SELECT pg_catalog.count(*), pg_catalog.count(DISTINCT relation), pg_catalog.count(new_row) FROM omnisql.own_change""");
        return new Changes(row.number(0), row.number(1) == 1 && row.number(2) == 0);
    }

    /** Passes those changes to another group, in bounded memory. */
    public void sendChanges(Permit copy) throws IOException {
        RowCopy.run(
                session,
                "SELECT relation, old_row, new_row FROM omnisql.own_change ORDER BY position",
                copy.session,
                CHANGES);
    }

    /** Inserts all rows of a table into an empty copy. */
    void fill(String table, Permit copy) throws IOException {
        copyRows(table, null, copy);
    }

    /** Gives each row of a copy the values of the row with its key. */
    void overwrite(String table, Permit copy) throws IOException {
        copyRows(table, "", copy);
    }

    private void copyRows(String table, @Nullable String oldRow, Permit copy) throws IOException {
        String rows = "SELECT %s, %s, omnisql.image(t.*) FROM %s t"
                .formatted(Sql.literal(table), Sql.literal(oldRow), view(table));
        RowCopy.run(session, rows, copy.session, CHANGES);
        copy.session.execute(APPLY);
        copy.end(); // This discards the applied changes.
        copy.set("COPY");
    }

    /** Equal for equal rows, in any order. */
    Row checksum(String table) throws IOException {
        return session.row(
                "SELECT pg_catalog.sum(pg_catalog.hashtextextended(omnisql.image(t.*), 0)) FROM " + view(table) + " t");
    }

    /** Only within {@code omnisql.run_change} is the permit safe from a client's expressions, such as the condition of a trigger. */
    void deleteRows(String table) throws IOException {
        session.query(
                "SELECT omnisql.run_change($1, NULL, NULL, pg_catalog.current_setting('search_path'))",
                "DELETE FROM " + view(table) + " t");
    }

    /** Adds or removes reference tables in this group, without their rows. */
    void setShared(List<String> tables, boolean isShared) throws IOException {
        session.query("SELECT omnisql.set_references($1, $2)", Sql.array(tables), Boolean.toString(isShared));
    }

    /** Deletes the permit and the noted changes. */
    public void end() throws IOException {
        set(null);
    }

    private String view(String table) throws IOException {
        return session.row("SELECT omnisql.open_rows($1)", table).text(0);
    }

    @CanIgnoreReturnValue
    private boolean set(@Nullable String purpose) throws IOException {
        return session.row("SELECT omnisql.set_permit($1, $2)", purpose, proof).flag(0);
    }
}
