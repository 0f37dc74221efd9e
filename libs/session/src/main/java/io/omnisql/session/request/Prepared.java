package io.omnisql.session.request;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.BackendMessage.Column;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Statement;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One definition of a prepared statement. Two definitions are equal only if they are the same object. */
public final class Prepared {
    /** Stands for a statement of a backend that no session may use. */
    public static final Prepared OBSOLETE = new Prepared(Statement.UNKNOWN, null, null);

    private static final int OVERHEAD_BYTES = 256;

    /** A quote, a dollar quote, a character outside ASCII, or a comparison with NULL. */
    private static final Pattern CONSTANT =
            Pattern.compile("'|[$](?!\\d)|[^\\x00-\\x7f]|=\\s*+null|null\\s*+=", Pattern.CASE_INSENSITIVE);

    private final Statement statement;
    private final @Nullable Buffer parse;
    private final @Nullable String sql;

    /** The types that the client has been told; null before that. */
    private @Nullable Buffer parameters;

    private int @Nullable [] columns;

    /** A digest of the names and type modifiers of the columns that the client has been told; null before that. */
    private @Nullable UUID labels;

    private @Nullable Map<String, String> settings = Map.of();
    private @Nullable String searchPath;
    private boolean isInspected;

    private Prepared(Statement statement, @Nullable Buffer parse, @Nullable String sql) {
        this.statement = statement;
        this.parse = parse;
        this.sql = sql;
    }

    /** Defined by a Parse message; null if the message was too large to keep. */
    static Prepared byMessage(Statement statement, @Nullable Buffer parse) {
        return new Prepared(statement, parse, null);
    }

    /** Defined by this PREPARE statement. */
    public static Prepared bySql(Statement prepare) {
        Statement body = prepare.body();
        return new Prepared(body == null ? Statement.UNKNOWN : body, null, prepare.value());
    }

    /** What the prepared statement does. */
    public Statement statement() {
        return statement;
    }

    /** The Parse message that defines it, if any. */
    public @Nullable Buffer parse() {
        return parse;
    }

    /** The raw text of the PREPARE statement that defines it, if any. */
    public @Nullable String sql() {
        return sql;
    }

    /** The settings under which PostgreSQL has read its constants; null if they are unknown. */
    public @Nullable Map<String, String> settings() {
        return settings;
    }

    /** The search path under which PostgreSQL has found the types of its parameters; null if it is unknown. */
    public @Nullable String searchPath() {
        return searchPath;
    }

    /** Sets the {@link #settings} and the {@link #searchPath}. */
    public void parsedUnder(@Nullable Map<String, String> values, @Nullable String path) {
        settings = values;
        searchPath = path;
    }

    /** Whether its text may have something whose meaning depends on the {@link #settings}. */
    public boolean mayHaveConstants() {
        return CONSTANT.matcher(text()).find();
    }

    /** Whether it may have parameters whose types another backend must find by itself. */
    public boolean mayInferParameters() {
        return parameters == null && text().contains("$");
    }

    private String text() {
        if (parse == null) {
            return Objects.requireNonNullElse(sql, "");
        }
        int nameBytes = Messages.text(parse, Frames.HEADER_BYTES).length() + 1;
        return Messages.text(parse, Frames.HEADER_BYTES + nameBytes);
    }

    /** Whether a backend that has this statement need not prepare the other. */
    public boolean standsFor(@Nullable Prepared other) {
        return other != null
                && canBeCopied()
                && Objects.equals(parse, other.parse)
                && Objects.equals(sql, other.sql)
                && settings != null
                && settings.equals(other.settings)
                && Objects.equals(searchPath, other.searchPath)
                && Objects.equals(parameters, other.parameters)
                && Objects.equals(labels, other.labels)
                && Arrays.equals(columns, other.columns);
    }

    /** The client has got this whole ParameterDescription, RowDescription or NoData of it, and may rely on all that it says. */
    public void described(Buffer message) {
        if (message.getByte(0) == 't' && parameters == null) {
            parameters = message.copy();
        } else if (message.getByte(0) == 'T' && labels == null && hasOwnColumns()) {
            List<Column> told = BackendMessage.columns(message);
            columns = types(told);
            labels = labels(told);
        } else if (message.getByte(0) == 'n' && labels == null) {
            labels = labels(List.of());
        }
    }

    /** Whether the client has yet to be told its columns, or that it has none. */
    boolean needsLabels() {
        return labels == null;
    }

    /** Whether it may have result types that only its backend knows. */
    public boolean needsInspection() {
        return columns == null && !isInspected && hasOwnColumns();
    }

    /** The node has asked its backend for the result types, which are null if it has none. */
    public void inspected(int @Nullable [] types) {
        isInspected = true;
        columns = types;
    }

    /** Those of FETCH and EXECUTE belong to a cursor or statement that may not exist at the time of a copy. */
    private boolean hasOwnColumns() {
        return statement.kind() != Statement.Kind.CURSOR && statement.kind() != Statement.Kind.EXECUTE;
    }

    /** Whether the client may rely on any of its types. */
    public boolean isDescribed() {
        return parameters != null || columns != null;
    }

    /** Whether a ParameterDescription, a RowDescription or NoData agrees with what the client knows. */
    public boolean fits(Buffer description) {
        return switch (description.getByte(0)) {
            case 't' -> parameters == null || parameters.equals(description);
            case 'T' -> columns == null || fits(BackendMessage.columns(description));
            default -> columns == null;
        };
    }

    private boolean fits(List<Column> found) {
        return Arrays.equals(columns, types(found)) && (labels == null || labels.equals(labels(found)));
    }

    private static int[] types(List<Column> columns) {
        return columns.stream().mapToInt(Column::type).toArray();
    }

    private static UUID labels(List<Column> columns) {
        var all = new StringBuilder();
        for (Column column : columns) {
            all.append(column.name()).append('\0').append(column.typeModifier()).append('\0');
        }
        return UUID.nameUUIDFromBytes(all.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** The Parse message for another backend. PostgreSQL keeps the types of parameters that it has inferred, so it names them. */
    public @Nullable Buffer parseForCopy() {
        if (parse == null || parameters == null) {
            return parse;
        }
        int name = Messages.text(parse, Frames.HEADER_BYTES).length() + 1;
        int text = Messages.text(parse, Frames.HEADER_BYTES + name).length() + 1;
        return Messages.end(Messages.begin('P')
                .appendBuffer(parse, Frames.HEADER_BYTES, name + text)
                .appendBuffer(Messages.body(parameters)));
    }

    boolean canBeCopied() {
        return parse != null || sql != null;
    }

    /** About the memory that it uses. */
    public long heapBytes() {
        return OVERHEAD_BYTES
                + statement.heapBytes()
                + (parse == null ? 0 : parse.length())
                + (sql == null ? 0 : sql.length());
    }
}
