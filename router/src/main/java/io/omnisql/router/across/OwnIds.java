package io.omnisql.router.across;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.state.LastValues;
import io.omnisql.router.state.Target;
import io.omnisql.router.statement.Tokens;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets each row of one statement across groups draw its id in its own group. A default does not know its row's key, so in the router's
 * PostgreSQL it only gives a placeholder, after it has asked here. The writes of postgres_fdw then get nextval in place of that value.
 */
final class OwnIds {
    /** How the question of {@code omnisql.own_id} begins. */
    static final String QUESTION = "DELETE FROM omnisql.placeholder ";

    private static final Pattern FIELDS =
            Pattern.compile("'(\\d{1,18}) (-\\d{1,18})" + " ((?:[0-9a-f]{2})++)".repeat(3) + "'");
    private static final String DRAW_IN_FIRST_GROUP = "INSERT INTO omnisql.drawn(";
    private static final int COLUMNS_MAX = 10_000;

    /** @param ranges how the names of the table's ranges begin */
    private record Column(String ranges, String name, String sequence, long placeholder) {
        String valueFor(Tokens parameter) {
            return "CASE %1$s::pg_catalog.int8 WHEN %2$s THEN pg_catalog.nextval(%3$s) ELSE %1$s::pg_catalog.int8 END"
                    .formatted(parameter, placeholder, Sql.literal(sequence));
        }
    }

    /** A prepared statement of postgres_fdw, as a raw text. */
    private record Write(Target target, String sql) {}

    private final Predicate<String> isAllowed;
    private final Set<Column> columns = new HashSet<>();
    private final Map<String, Write> writes = new HashMap<>();
    private final Set<Integer> groups = new HashSet<>();

    /** @param isAllowed whether the groups may draw from the sequence with this name, without its schema */
    OwnIds(Predicate<String> isAllowed) {
        this.isAllowed = isAllowed;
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
    String forGroup(Target target, String name, String sql) {
        if (name.isEmpty()) {
            return sql;
        }
        if (sql.startsWith(DRAW_IN_FIRST_GROUP)) {
            groups.add(Layout.FIRST_GROUP);
        }
        var write = new Write(target, sql);
        writes.put(name, write);
        return drawing(write).orElse(sql);
    }

    /** postgres_fdw has deallocated this statement. */
    void forget(String name) {
        writes.remove(name);
    }

    private Optional<String> drawing(Write write) {
        if (columns.isEmpty()) {
            return Optional.empty();
        }
        Tokens sql = Tokens.of(Messages.utf8(write.sql));
        Tokens.Edit edit = sql.edit();
        if (sql.has(0, "insert", "into", "omnisql_ranges")) {
            drawInRows(sql, edit);
        } else if (sql.has(0, "update", "omnisql_ranges")) {
            for (int at = sql.find("set") + 1; sql.has(at + 1, "=") && !sql.has(at - 1, "where"); at++) {
                at = replace(sql, at + 2, sql.name(3), sql.name(at), edit);
            }
        }
        if (!edit.hasChanges()) {
            return Optional.empty();
        }
        groups.add(write.target.group());
        return Optional.of(Messages.raw(edit.toString()));
    }

    private void drawInRows(Tokens insert, Tokens.Edit edit) {
        String range = insert.name(4);
        int list = insert.find("(");
        List<String> names = insert.inside(list).split(",").stream()
                .map(name -> name.name(0))
                .toList();
        for (int at = insert.find("values", "(") + 1; insert.has(at, "("); at += 2) {
            for (String name : names) {
                at = replace(insert, at + 1, range, name, edit);
            }
            if (!insert.has(at + 1, ",")) {
                break;
            }
        }
    }

    /** Returns the position after the value that begins here. That is a parameter, or DEFAULT for a generated column. */
    private int replace(Tokens sql, int at, String range, String name, Tokens.Edit edit) {
        if (!sql.has(at, "$")) {
            return at + 1;
        }
        for (Column column : columns) {
            if (column.name.equals(name) && range.startsWith(column.ranges)) {
                edit.replace(at, at + 2, column.valueFor(sql.slice(at, at + 2)));
                break;
            }
        }
        return at + 2;
    }

    /** Tells where the statement has drawn. Several groups do not get their rows in the order of the statement. */
    void noteDraws(LastValues lastValues, Layout layout) {
        if (groups.size() > 1) {
            lastValues.drawsAnywhere(layout);
        } else {
            groups.forEach(lastValues::drawsIn);
        }
    }
}
