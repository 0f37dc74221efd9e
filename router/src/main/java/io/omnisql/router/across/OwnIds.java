package io.omnisql.router.across;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.state.LastValues;
import io.omnisql.router.state.Target;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.BoundValues;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets each row of one statement across groups draw its id in its own group. A default does not know its row's key, so in the router's
 * PostgreSQL it only gives a ticket, after it has asked here. The writes of postgres_fdw then get nextval in place of each ticket.
 *
 * <p>Tickets are the lowest values of the column's type. A client's own id among those would be one more than were issued, which
 * {@link #check} refuses.
 */
final class OwnIds {
    /** How the question of {@code omnisql.own_id} begins. */
    static final String QUESTION = "DELETE FROM omnisql.own_id_question ";

    private static final Pattern FIELDS =
            Pattern.compile("'(\\d{1,18}) (%d|%d)".formatted(Integer.MIN_VALUE, Long.MIN_VALUE)
                    + " ((?:[0-9a-f]{2})++)".repeat(3) + "'");
    private static final String DRAW_IN_FIRST_GROUP = "INSERT INTO omnisql.drawn(";
    private static final int COLUMNS_MAX = 10_000;
    private static final long TICKETS_MAX = 1 << 30;

    /**
     * @param ranges how the names of the table's ranges begin
     * @param lowest the value before the first ticket
     */
    private record Column(String ranges, String name, String sequence, long lowest) {
        String valueFor(Tokens parameter) {
            return "CASE WHEN %1$s::pg_catalog.int8 BETWEEN %2$s AND %3$s THEN pg_catalog.nextval(%4$s) ELSE %1$s::pg_catalog.int8 END"
                    .formatted(parameter, lowest + 1, lowest + TICKETS_MAX, Sql.literal(sequence));
        }

        boolean isTicket(long value) {
            return value > lowest && value <= lowest + TICKETS_MAX;
        }
    }

    /**
     * A prepared statement of postgres_fdw, as a raw text.
     *
     * @param drawing the columns of the parameters that may be tickets, by their numbers
     */
    private record Write(Target target, String sql, SortedMap<Integer, Column> drawing) {}

    private final Predicate<String> isAllowed;
    private final LastValues lastValues;
    private final Set<Column> columns = new HashSet<>();
    private final Map<String, Write> writes = new HashMap<>();
    private final Tickets tickets = new Tickets();
    private boolean hasDrawnInFirstGroup;
    private boolean isChecked;

    /** @param isAllowed whether the groups may draw from the sequence with this name, without its schema */
    OwnIds(Predicate<String> isAllowed, LastValues lastValues) {
        this.isAllowed = isAllowed;
        this.lastValues = lastValues;
    }

    /** Whether a client may match the returned rows with its own by the order of their ids, as SQLAlchemy does. Only one sequence gives that. */
    static boolean needsOneOrder(Tokens statement) {
        int returning = statement.find("returning");
        return returning < statement.size() && statement.find("order", "by") < returning;
    }

    /** Answers a {@link #QUESTION}. Earlier rows may have had ids of their own, so their statements are prepared again. */
    boolean accepts(String question) throws IOException {
        Matcher fields = FIELDS.matcher(question);
        if (!fields.find() || columns.size() == COLUMNS_MAX || !isAllowed.test(decoded(fields.group(5)))) {
            return false;
        }
        var column = new Column(
                "t" + fields.group(1) + "_r",
                decoded(fields.group(3)),
                decoded(fields.group(4)),
                Long.parseLong(fields.group(2)));
        if (columns.add(column)) {
            for (Map.Entry<String, Write> write : writes.entrySet()) {
                prepareAgain(write.getKey(), write.getValue());
            }
        }
        return true;
    }

    private static String decoded(String hex) {
        return new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
    }

    private void prepareAgain(String name, Write write) throws IOException {
        Optional<String> drawing = drawing(write);
        if (drawing.isPresent()) {
            write.target
                    .backend()
                    .send(FrontendMessage.close('S', name)
                            .appendBuffer(FrontendMessage.parse(name, drawing.get(), List.of()))
                            .appendBuffer(FrontendMessage.SYNC));
            write.target.backend().finish();
        }
    }

    /** The raw text that this session must get for a statement of postgres_fdw. Only those with a name carry rows. */
    String forGroup(Target target, String name, String sql) throws IOException {
        if (name.isEmpty()) {
            tickets.follow(target.group(), sql);
            return sql;
        }
        hasDrawnInFirstGroup |= sql.startsWith(DRAW_IN_FIRST_GROUP);
        var write = new Write(target, sql, new TreeMap<>());
        writes.put(name, write);
        return drawing(write).orElse(sql);
    }

    /** Passes the current message of postgres_fdw on, which is the Bind of a write. */
    void passRows(Channel fdw, Target target) throws IOException {
        if (columns.isEmpty()) {
            fdw.passTo(target.backend().channel());
            return;
        }
        var bound = BoundValues.passing(fdw, target.backend().channel());
        Write write = writes.get(bound.statement());
        Map<Integer, Column> drawing = write == null ? Map.of() : write.drawing;
        Map<Integer, String> values = bound.finish(drawing.keySet());
        drawing.forEach((parameter, column) -> {
            long value = Long.parseLong(values.getOrDefault(parameter, "0"));
            if (column.isTicket(value)) {
                tickets.redeem(target.group(), column.sequence, value - column.lowest);
            }
        });
    }

    /** postgres_fdw has deallocated this statement. */
    void forget(String name) {
        writes.remove(name);
    }

    private Optional<String> drawing(Write write) throws IOException {
        if (columns.isEmpty()) {
            return Optional.empty();
        }
        Tokens sql = Tokens.of(Messages.utf8(write.sql));
        Tokens.Edit edit = sql.edit();
        if (sql.has(0, "insert", "into", "omnisql_ranges")) {
            drawInRows(sql, edit, write);
        } else if (sql.has(0, "update", "omnisql_ranges")) {
            for (int at = sql.find("set") + 1; sql.has(at + 1, "=") && !sql.has(at - 1, "where"); at++) {
                at = replace(sql, at + 2, columnOf(sql.name(3), sql.name(at)), edit, write);
            }
        }
        if (!edit.hasChanges()) {
            return Optional.empty();
        }
        lastValues.forgetOutdated(write.target);
        return Optional.of(Messages.raw(edit.toString()));
    }

    private void drawInRows(Tokens insert, Tokens.Edit edit, Write write) {
        String range = insert.name(4);
        int list = insert.find("(");
        List<String> names = insert.inside(list).split(",").stream()
                .map(name -> name.name(0))
                .toList();
        for (int at = insert.find("values", "(") + 1; insert.has(at, "("); at += 2) {
            for (String name : names) {
                at = replace(insert, at + 1, columnOf(range, name), edit, write);
            }
            if (!insert.has(at + 1, ",")) {
                break;
            }
        }
    }

    private Optional<Column> columnOf(String range, String name) {
        return columns.stream()
                .filter(column -> column.name.equals(name) && range.startsWith(column.ranges))
                .findAny();
    }

    /** Returns the position after the value that begins here. That is a parameter, or DEFAULT for a generated column. */
    private static int replace(Tokens sql, int at, Optional<Column> drawn, Tokens.Edit edit, Write write) {
        if (!sql.has(at, "$")) {
            return at + 1;
        }
        drawn.ifPresent(column -> {
            edit.replace(at, at + 2, column.valueFor(sql.slice(at, at + 2)));
            write.drawing.put(Integer.valueOf(sql.text(at + 1)), column);
        });
        return at + 2;
    }

    /** The statement has succeeded in this session. Throws 0A000 unless the groups have drawn for exactly the tickets that it has issued. */
    void check(Backend engine) throws IOException {
        if (!columns.isEmpty() && takeIssued(engine) != tickets.count()) {
            throw Sql.unsupported(
                    "across groups, a statement cannot have both DEFAULT and one of the lowest 2^30 ids in a column",
                    "Write those rows in a statement of their own.");
        }
        isChecked = true;
    }

    private static long takeIssued(Backend engine) throws IOException {
        return engine.execute("SELECT omnisql.take_ticket_count()").getFirst().number(0);
    }

    /** Ends the statement, also one that has failed, and tells {@link LastValues} where it has drawn. */
    void end(Backend engine, Layout layout) throws IOException {
        OptionalInt last = isChecked && !hasDrawnInFirstGroup ? tickets.groupOfLastValues() : OptionalInt.empty();
        if (last.isPresent()) {
            lastValues.drewIn(tickets.groups(), last.getAsInt());
        } else if (!columns.isEmpty()) {
            lastValues.drawsAnywhere(layout);
        } else if (hasDrawnInFirstGroup) {
            lastValues.drawsIn(Layout.FIRST_GROUP);
        }
        if (!isChecked && !columns.isEmpty() && !engine.isClosed() && engine.status() == 'T') {
            var _ = takeIssued(engine); // The next statement must count from 0.
        }
    }
}
