package io.omnisql.node.session.routing;

import io.omnisql.postgres.sql.Statement;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One definition of a prepared statement. Two definitions are equal only if they are the same object. */
public final class Prepared {
    /** Stands for a statement of a backend that no session may use. */
    public static final Prepared OBSOLETE = new Prepared(Statement.UNKNOWN, null, null);

    private static final int OVERHEAD_BYTES = 512;

    private final Statement statement;
    private final @Nullable Buffer parse;
    private final @Nullable String sql;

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

    /** Whether both have the same name, text and types of parameters. */
    public boolean hasTextOf(@Nullable Prepared other) {
        return other != null && canBeCopied() && Objects.equals(parse, other.parse) && Objects.equals(sql, other.sql);
    }

    boolean canBeCopied() {
        return parse != null || sql != null;
    }

    int heapBytes() {
        return OVERHEAD_BYTES + (parse == null ? 0 : parse.length()) + (sql == null ? 0 : sql.length());
    }
}
