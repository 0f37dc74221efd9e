package io.omnisql.node.apply;

import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.sql.ReplicatedStatement;
import io.omnisql.node.sql.ReplicatedStatement.Parameter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Statements that are sent together. Records the purpose of each, because PostgreSQL's answers come in the same order. Each session has
 * one pipeline and reuses it.
 */
final class Pipeline {
    /** The statement number of the applier's own statements. */
    static final int CONTROL = -1;

    private static final int STEPS = 512;
    private static final int[] NO_TYPES = {};
    private static final byte[] UNNAMED = {};

    private final PostgresSession session;
    private final StatementCache cache = new StatementCache();
    private int[] entries = new int[STEPS];
    private int[] statements = new int[STEPS];
    private @Nullable PreparedStatement[] prepared = new PreparedStatement[STEPS];
    private int size;

    Pipeline(PostgresSession session) {
        this.session = session;
    }

    PostgresSession session() {
        return session;
    }

    int size() {
        return size;
    }

    /** The position in the group of the command to which a step belongs. */
    int entry(int step) {
        return entries[step];
    }

    /** The position of the step's statement in its command, or {@link #CONTROL}. */
    int statement(int step) {
        return statements[step];
    }

    PreparedStatement prepared(int step) {
        PreparedStatement statement = prepared[step];
        if (statement == null) {
            throw new IllegalStateException("Step " + step + " of " + size + " was never added");
        }
        return statement;
    }

    /** Adds a statement of the applier's own, with text values. */
    void control(int entry, String sql, String... values) {
        bindText(entry, cache.prepare(session.out(), sql, NO_TYPES), values);
    }

    /** The same with binary values of given types. */
    void control(int entry, String sql, int[] types, byte[] @Nullable ... values) {
        bindBinary(entry, cache.prepare(session.out(), sql, types), types, values);
    }

    /**
     * Like {@link #control}, for a session in which a client's function may have run. Such a function can replace any named statement by
     * DEALLOCATE and PREPARE, and would get its parameters. It cannot reach the unnamed statement.
     */
    void controlUnnamed(String sql, String... values) {
        bindText(0, unnamed(sql, NO_TYPES), values);
    }

    /** The same with binary values of given types. */
    void controlUnnamed(String sql, int[] types, byte[] @Nullable ... values) {
        bindBinary(0, unnamed(sql, types), types, values);
    }

    private PreparedStatement unnamed(String sql, int[] types) {
        var statement = new PreparedStatement(UNNAMED);
        session.out().parse(UNNAMED, sql, types);
        return statement;
    }

    private void bindText(int entry, PreparedStatement statement, String... values) {
        session.out().bindText(statement.name(), values).execute();
        add(entry, CONTROL, statement);
    }

    private void bindBinary(int entry, PreparedStatement statement, int[] types, byte[] @Nullable ... values) {
        var formats = new int[types.length];
        Arrays.fill(formats, 1);
        int bind = session.out().bindStart(statement.name(), formats);
        for (byte @Nullable [] value : values) {
            session.out().bindValue(value);
        }
        session.out().bindEnd(bind, List.of());
        session.out().execute();
        add(entry, CONTROL, statement);
    }

    /** Adds a command's statement. */
    void statement(int entry, int number, ReplicatedStatement statement) {
        List<Parameter> parameters = statement.parameters();
        var types = new int[parameters.size()];
        var formats = new int[parameters.size()];
        for (int i = 0; i < types.length; i++) {
            types[i] = parameters.get(i).type();
            formats[i] = parameters.get(i).format();
        }
        PreparedStatement known = cache.prepare(session.out(), statement.sql(), types);
        int bind = session.out().bindStart(known.name(), formats);
        for (Parameter parameter : parameters) {
            session.out().bindValue(parameter.value());
        }
        session.out().bindEnd(bind, statement.resultFormats());
        if (known.rows() != PreparedStatement.Rows.NONE) {
            session.out().describePortal();
        }
        session.out().execute();
        add(entry, number, known);
    }

    /** Ends the pipeline; it is sent while its answers are read. */
    void end() {
        session.out().sync();
    }

    /** Clears the steps, so that the next pipeline can begin. */
    void reset() {
        Arrays.fill(prepared, 0, size, null);
        size = 0;
    }

    /** Removes the statements that PostgreSQL has not prepared because the pipeline failed. */
    void dropUnparsed() {
        cache.dropUnparsed();
    }

    /**
     * Drops all prepared statements on both sides with the next pipeline, and the plans of functions. PostgreSQL would keep plans whose
     * objects still exist, although a name in them may mean another object now.
     */
    void forget() {
        cache.clear();
        controlUnnamed("DEALLOCATE ALL");
        controlUnnamed("DISCARD PLANS");
    }

    private void add(int entry, int number, PreparedStatement statement) {
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, size * 2);
            statements = Arrays.copyOf(statements, size * 2);
            prepared = Arrays.copyOf(prepared, size * 2);
        }
        entries[size] = entry;
        statements[size] = number;
        prepared[size] = statement;
        size++;
    }
}
