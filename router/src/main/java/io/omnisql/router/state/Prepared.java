package io.omnisql.router.state;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Classifier;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.statement.Action;
import io.omnisql.router.statement.KeyGuess;
import io.omnisql.router.statement.KeyLookup;
import io.omnisql.router.statement.Outline;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One statement of a client. Compared by identity, because a name can be used again. */
public final class Prepared {
    /** ParameterDescription, and RowDescription or NoData, as the client gets them. */
    public record Description(Buffer parameters, Buffer rows) {
        /** The object id of the type of this parameter, from 1; 0 if there is no such parameter. */
        public int parameterType(int number) {
            int at = Frames.HEADER_BYTES + Short.BYTES + (number - 1) * Integer.BYTES;
            return number > 0 && at < parameters.length() ? parameters.getInt(at) : 0;
        }

        boolean hasRows() {
            return rows.getByte(0) == 'T';
        }
    }

    /** As in PostgreSQL, a statement that runs less often gets no plan to keep. */
    static final int FREQUENT_RUNS = 5;

    private final String name;
    private final byte[] sql;
    private final List<Integer> types;
    private final Outline outline;
    private final Action action;
    private boolean isOfSql;
    private @Nullable Description description;
    private @Nullable Layout guessedFor;
    private @Nullable KeyGuess guess;
    private @Nullable KeyLookup lookup;
    private @Nullable Reach reach;
    private boolean keepsPlan;
    private int runs;
    private @Nullable ParseSettings parsedWith;
    private @Nullable Set<String> usedSettings;

    /** The settings for its constants that the client has changed since {@link #parsedWith}. */
    private Set<String> changedSettings = Set.of();

    private boolean isInvalidated;

    /** For a text that is classified already. */
    public Prepared(String name, byte[] sql, List<Integer> types, List<Statement> classified) {
        this.name = name;
        this.sql = sql;
        this.types = types;
        // PostgreSQL refuses to prepare several statements.
        this.outline = Outline.of(sql, classified.size() == 1 ? classified.getFirst() : Statement.EMPTY);
        this.action = classified.size() == 1 ? outline.action() : Action.LOCAL;
    }

    /** Classifies a text. The types are those of its parameters, as the client knows them. */
    public static Prepared of(String name, byte[] sql, List<Integer> types) {
        return new Prepared(name, sql, types, Classifier.classify(sql, Dialect.STANDARD));
    }

    /** Classifies a text that the router has written. */
    public static Prepared of(String name, String sql, List<Integer> types) {
        return of(name, sql.getBytes(StandardCharsets.UTF_8), types);
    }

    /** What this PREPARE defines. Its text is that of the whole command. */
    public Prepared defined() {
        var defined = new Prepared(traits().name(), sql, List.of(), List.of(requireNonNull(traits().body())));
        defined.isOfSql = true;
        return defined;
    }

    /** An unnamed statement of the same kind with another text, whose constants mean the same. */
    Prepared rewritten(String text, List<Integer> parameterTypes) {
        return rewritten("", text.getBytes(StandardCharsets.UTF_8), parameterTypes);
    }

    /** Like {@link #rewritten(String, List)}, for a text with the same parameters and columns. A PREPARE must have that name. */
    Prepared copy(String otherName, byte[] text) {
        Prepared copy = rewritten(otherName, text, types);
        copy.isOfSql = isOfSql;
        copy.description = description;
        return copy;
    }

    private Prepared rewritten(String otherName, byte[] text, List<Integer> parameterTypes) {
        var rewritten = new Prepared(otherName, text, parameterTypes, List.of(traits()));
        rewritten.parsedWith = parsedWith;
        rewritten.changedSettings = changedSettings;
        return rewritten;
    }

    /**
     * Takes the client's settings, when it prepares the statement and before each use. The constants keep their meaning until PostgreSQL would
     * read them again. Returns true if they get another one now, so that all sessions must forget the statement.
     */
    public boolean followSettings(Map<String, String> settings) {
        var now = new ParseSettings(settings);
        Set<String> changed = parsedWith == null ? Set.of() : parsedWith.differences(now);
        boolean differs = !changed.isEmpty() && !Collections.disjoint(changed, usedSettings());
        boolean isReadAgain = parsedWith == null || isInvalidated || !parsedWith.hasPathOf(now);
        parsedWith = isReadAgain ? now : parsedWith;
        changedSettings = differs && !isReadAgain ? changed : Set.of();
        isInvalidated = false;
        return differs && isReadAgain;
    }

    private Set<String> usedSettings() {
        if (usedSettings == null) {
            usedSettings = ParseSettings.usedBy(sql);
        }
        return usedSettings;
    }

    /** PostgreSQL would read its constants again at its next use. */
    public void invalidate() {
        isInvalidated = true;
    }

    /** The same, if DDL with these raw names may concern one of its relations. */
    public void invalidate(Set<String> names, SchemaCode code) {
        isInvalidated |=
                parsedWith != null && !usedSettings().isEmpty() && reach(code).usesRelationAmong(names);
    }

    /** Whether a server would misread its constants with the client's present settings. */
    public boolean needsEarlierSettings() {
        return !changedSettings.isEmpty();
    }

    /** The same for this part of its text. */
    public boolean needsEarlierSettings(String part) {
        return needsEarlierSettings()
                && !Collections.disjoint(changedSettings, ParseSettings.usedBy(part.getBytes(StandardCharsets.UTF_8)));
    }

    /** The settings that it needs to be prepared; null if the client's present ones do. */
    @Nullable
    ParseSettings earlierSettings() {
        return needsEarlierSettings() ? parsedWith : null;
    }

    /** Its raw name; empty for the unnamed statement. */
    public String name() {
        return name;
    }

    /** Its text in UTF-8. Do not change the array. */
    public byte[] sql() {
        return sql;
    }

    /** Each character stands for one byte. */
    public String text() {
        return new String(sql, StandardCharsets.ISO_8859_1);
    }

    /** The object ids that the client has given for the types of the parameters. */
    public List<Integer> types() {
        return types;
    }

    /** What a router knows about it. */
    public Outline outline() {
        return outline;
    }

    /** What a node knows about it. */
    public Statement traits() {
        return outline.traits();
    }

    /** How a router executes it. */
    public Action action() {
        return action;
    }

    /** Whether it comes from PREPARE, and not from a Parse message. */
    public boolean isOfSql() {
        return isOfSql;
    }

    /** An estimate of its memory. */
    public long bytes() {
        return 1_024L + 2L * sql.length + 80L * outline.words().size() + 16L * types.size();
    }

    /** Null until a server has described it. */
    public @Nullable Description description() {
        return description;
    }

    /** The client decodes rows by the first description, so a server that prepares the statement later must agree with it. */
    void describe(Description found) {
        if (description == null) {
            description = found;
        } else if (!Types.ofColumns(description.rows).equals(Types.ofColumns(found.rows))) {
            throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "cached plan must not change result type");
        }
    }

    /** Its probable shard key; null if it names no sharded table. */
    @SuppressWarnings("ReferenceEquality") // The catalog keeps the object until the layout changes.
    public @Nullable KeyGuess guess(Layout layout) {
        if (guessedFor != layout) {
            guess = KeyGuess.of(outline, layout);
            guessedFor = layout;
            keepsPlan = false;
            runs = 0;
        }
        return guess;
    }

    @SuppressWarnings("ReferenceEquality") // The object stays until the schema changes.
    Reach reach(SchemaCode code) {
        if (reach == null || reach.code() != code) {
            reach = code.reachOf(sql, types);
        }
        return reach;
    }

    /** Counts a run of a named statement. Returns whether groups should keep its plan: it is on one key, and has run often in this layout. */
    boolean countRun(Layout layout) {
        KeyGuess guessed = guess(layout);
        // A hint would not apply to the router's query before the statement.
        // A trigger could be refused after the client has got rows of a write.
        if (runs < FREQUENT_RUNS
                && ++runs == FREQUENT_RUNS
                && guessed != null
                && description != null
                && (outline.isPlainRead() || (outline.isPlainWrite() && !description.hasRows()))
                && traits().hints().isEmpty()) {
            lookup = KeyLookup.of(text(), outline, guessed, description.parameterType(guessed.parameter()));
            keepsPlan = lookup != null || outline.has(0, "insert");
        }
        return keepsPlan;
    }

    /** The condition on the key of a statement whose plan is kept; an INSERT may have none. */
    @Nullable
    KeyLookup lookup() {
        return lookup;
    }

    /** The statement runs as it is until the layout changes. */
    void giveUpPlan() {
        keepsPlan = false;
    }
}
