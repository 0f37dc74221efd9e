package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Names;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits a text into statements and classifies them in one pass. What it does not recognise is {@link Kind#OTHER}. */
public final class Classifier {
    static final String COMMIT_SETTING = "synchronous_commit";

    /** The functions that return the id of the transaction, or a snapshot with those of others. */
    static final Set<String> ID_FUNCTIONS = SpecialFunction.TRANSACTION_ID.names();

    private static final int STATEMENTS_MAX = 10_000;
    private static final int HEAD_TOKENS = 12;
    private static final int NAMES_MAX = 32;
    private static final Set<String> DEFINITIONS = Set.of("create", "alter", "drop");
    private static final String PROCESS_ID = "pg_backend_pid";
    private static final String HINT_MARK = "omnisql:";
    private static final Pattern HINT = Pattern.compile("(?<![^\\s,])(\\w++)=([^\\s,]*+)");
    private static final Pattern DOTTED_NAME = Pattern.compile("(?<![\\w.])[A-Za-z_]\\w{0,62}+\\.[\\w.]{1,127}+");

    /** The built-in functions whose effects a kind or a trait covers. */
    private static final Set<String> UNDERSTOOD =
            Set.of("currval", "lastval", "nextval", "pg_notify", "set_config", "setval");

    /** Words before a parenthesis that write nothing, unless {@link StoredCode} has a client's function of that name. */
    static final Set<String> HARMLESS = Set.of("""
            all and any array as between by case cast conflict copy cube distinct else except exists explain filter from group having in
            intersect is join lateral like limit materialized not offset on only or over returning rollup row select set sets some then
            union using values when where with bit char character decimal numeric time timestamp timestamptz varchar varying abs array_agg
            array_length avg bool_and bool_or ceil clock_timestamp coalesce concat count current_database current_schema current_setting
            date_part date_trunc extract floor format format_type gen_random_uuid generate_series greatest json_agg
            json_build_object jsonb_agg jsonb_build_object least left length lower max md5 min now nullif pg_backend_pid
            pg_sleep random rank repeat replace round row_number row_to_json string_agg substr substring sum
            to_char to_json to_jsonb trim unnest upper version""".split("\\s+", -1));

    /** The word by which DDL reaches event triggers. */
    private static final Words DDL = new Source("create", Dialect.STANDARD).words();

    private final Lexer lexer;
    private final List<String> head = new ArrayList<>();
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Set<String> routines = new HashSet<>();
    private final Set<Clause> clauses = EnumSet.noneOf(Clause.class);
    private final Words.Builder words = new Words.Builder();
    private final TriggerEvents events = new TriggerEvents(words);
    private String previous = "";
    private String beforePrevious = "";
    /** The token before the previous one, if that is a dot. */
    private String qualifier = "";

    private String lastCall = "";
    /** The calls of {@link #ID_FUNCTIONS}, without those that only a test such as IS NULL sees. */
    private int idCalls;

    private boolean followsName;
    private int depth;
    private int bodyDepth;
    /** The depth of the open call of set_config; -1 outside of one. */
    private int setConfigDepth = -1;

    /** Parts of a statement that decide its kind. */
    private enum Clause {
        CHANGES_ROWS,
        QUERY,
        INTO,
        FROM,
        STDOUT,
        ANALYZE,
        HOLD,
        AS,
        /** Only a {@link Source} can tell what the statement does to the session. */
        UNUSUAL
    }

    private Classifier(Lexer lexer) {
        this.lexer = lexer;
    }

    /** The statements of a text, without the empty ones. */
    public static List<Statement> classify(byte[] sql, Dialect dialect) {
        var lexer = new Lexer(sql, dialect);
        List<Statement> statements = new ArrayList<>(1);
        int commentsStart = 0;
        while (lexer.next() != Token.END) {
            if (statements.size() == STATEMENTS_MAX) {
                return List.of(Statement.UNKNOWN);
            }
            if (lexer.symbol() != ';') {
                Map<String, String> hints = hints(lexer.range(commentsStart, lexer.start()));
                statements.add(new Classifier(lexer).statement(hints, true));
            }
            commentsStart = lexer.end();
        }
        return statements;
    }

    /** The offsets of the previous statement's end, of this one, and after its semicolon; and its first tokens, words in lower case. */
    public record Span(int commentsStart, int start, int end, List<String> head) {}

    /** The first statements of a text in UTF-8 with standard strings, without the empty ones. */
    public static List<Span> split(byte[] sql, int countMax) {
        var lexer = new Lexer(sql, Dialect.STANDARD);
        List<Span> spans = new ArrayList<>();
        int commentsStart = 0;
        while (spans.size() < countMax && lexer.next() != Token.END) {
            if (lexer.symbol() != ';') {
                int start = lexer.start();
                var classifier = new Classifier(lexer);
                Statement _ = classifier.statement(Map.of(), false);
                spans.add(new Span(commentsStart, start, lexer.end(), List.copyOf(classifier.head)));
            }
            commentsStart = lexer.end();
        }
        return spans;
    }

    /** The first words in a text that have the form of a custom setting's name. */
    static Set<String> dottedNames(String text) {
        Set<String> names = new HashSet<>();
        Matcher found = DOTTED_NAME.matcher(text);
        while (names.size() < NAMES_MAX && found.find()) {
            names.add(found.group().toLowerCase(Locale.ROOT));
        }
        return names;
    }

    private static Map<String, String> hints(String comments) {
        int mark = comments.indexOf(HINT_MARK);
        if (mark < 0) {
            return Map.of();
        }
        int close = comments.indexOf("*/", mark);
        Matcher pair = HINT.matcher(comments).region(mark + HINT_MARK.length(), close < 0 ? comments.length() : close);
        Map<String, String> hints = new HashMap<>();
        while (hints.size() < NAMES_MAX && pair.find()) {
            hints.put(pair.group(1).toLowerCase(Locale.ROOT), pair.group(2));
        }
        return hints;
    }

    /** Reads from the current token to the end of the statement. */
    private Statement statement(Map<String, String> hints, boolean mayPrepare) {
        int start = lexer.start();
        for (Token token = lexer.token(); !isEnd(token); token = lexer.next()) {
            take(token);
            if (mayPrepare && depth == 0 && previous.equals("as") && head(0).equals("prepare")) {
                Token _ = lexer.next();
                Statement body = new Classifier(lexer).statement(hints, false);
                String text = lexer.range(start, lexer.end()); // pg_prepared_statements shows the semicolon too.
                return new Statement(Kind.PREPARE, Set.of(), head(1), text, body, hints, Names.NONE);
            }
        }
        Kind kind = kind();
        mark(Trait.IRREVERSIBLE, kind == Kind.READ && head(0).equals("copy") && !clauses.contains(Clause.STDOUT));
        mark(Trait.CREATES, kind == Kind.OTHER && (head.contains("create") || clauses.contains(Clause.INTO)));
        mark(Trait.TRANSACTION_IDS, idCalls > 0 && evaluatesExpressions(kind));
        if (kind == Kind.SET || kind == Kind.SHOW) {
            return setting(kind, hints, start);
        }
        String name = head(head(0).equals("deallocate") && head(1).equals("prepare") && head.size() > 2 ? 2 : 1);
        boolean hasName = kind == Kind.EXECUTE || kind == Kind.SESSION;
        return new Statement(kind, traits, hasName ? name : "", null, null, hints, names(kind, start));
    }

    private Names names(Kind kind, int start) {
        boolean runsQuery = clauses.contains(Clause.QUERY) && !traits.contains(Trait.DEFINES_CODE);
        boolean isCall = kind != Kind.OTHER || head(0).equals("call") || clauses.contains(Clause.ANALYZE) || runsQuery;
        Set<String> called = isCall ? Set.copyOf(routines) : Set.of();
        Set<String> settings =
                traits.contains(Trait.SETTINGS) ? dottedNames(lexer.range(start, lexer.start())) : Set.of();
        if (!evaluatesExpressions(kind)) {
            return new Names(called, settings, kind == Kind.OTHER ? DDL : Words.NONE, Footprint.NONE);
        }
        if (clauses.contains(Clause.INTO) || head(0).equals("refresh")) {
            words.add(DDL);
        }
        Footprint footprint = Footprint.NONE;
        boolean isWrite = clauses.contains(Clause.CHANGES_ROWS) || (kind != Kind.READ && !head(0).equals("create"));
        if (traits.contains(Trait.PROCESS_ID) && (isWrite || traits.contains(Trait.SETTINGS))) {
            words.add(Words.code(PROCESS_ID) | Words.CALLED | Words.WRITTEN);
        }
        Words all = words.take(isWrite);
        if (traits.contains(Trait.SETTINGS) || clauses.contains(Clause.UNUSUAL)) {
            Source source = source(start);
            all = all.with(source.words());
            footprint = source.footprint();
        } else if (traits.contains(Trait.SET_CONFIG)) {
            footprint = Footprint.ofLocalSettings(source(start).footprint().localSettings());
        }
        return new Names(called, settings, all, footprint);
    }

    /** Most DDL only stores or removes the code that it names. */
    private boolean evaluatesExpressions(Kind kind) {
        if (kind != Kind.OTHER) {
            return kind == Kind.READ || kind == Kind.WRITE || kind == Kind.COPY_IN || kind == Kind.EXECUTE;
        }
        boolean storesQuery = traits.contains(Trait.DEFINES_CODE)
                && !head(1).equals("materialized")
                && !head(1).equals("table")
                && !head(2).equals("table");
        return switch (head(0)) {
            case "create" -> head.contains("index") || (clauses.contains(Clause.AS) && !storesQuery);
            case "alter" -> head(1).equals("table") || head(1).equals("domain");
            case "drop", "grant", "revoke", "comment", "security", "import" -> false;
            default -> true;
        };
    }

    private Source source(int start) {
        return new Source(lexer.range(start, lexer.start()), lexer.dialect());
    }

    private boolean isEnd(Token token) {
        return token == Token.END || (lexer.symbol() == ';' && depth == 0 && bodyDepth == 0);
    }

    private void take(Token token) {
        boolean isName = token == Token.WORD || token == Token.QUOTED_NAME;
        boolean isKept = head.size() < HEAD_TOKENS && (token != Token.STRING || head(0).equals("set"));
        String value = isName || isKept || token == Token.SYMBOL ? lexer.value() : "";
        if (head.size() < HEAD_TOKENS) {
            head.add(value);
        }
        if (isName) {
            words.add(Words.code(value));
            mark(Clause.UNUSUAL, lexer.isEscapedName());
        }
        events.take(lexer, value);
        if (token == Token.WORD) {
            keyword(value);
        } else if (token == Token.STRING && (traits.contains(Trait.SET_CONFIG) || head(0).equals("do"))) {
            mark(Trait.COMMIT_MODE, lexer.value().toLowerCase(Locale.ROOT).contains(COMMIT_SETTING));
        } else if (lexer.symbol() == '(') {
            opened();
        } else if (lexer.symbol() == ')') {
            closed();
        }
        mark(Trait.RESOURCES, isName && value.equals("pg_temp"));
        mark(Trait.SETTINGS, isName && value.equals("pg_settings") && head(0).equals("update"));
        mark(Trait.SESSIONS_VIEW, isName && value.equals("sessions") && qualifier.equals("pg_omnisql"));
        qualifier = value.equals(".") ? previous : "";
        followsName = isName;
        // The name of a schema does not separate a table from INTO.
        if (!value.equals(".") && !previous.equals(".")) {
            beforePrevious = previous;
        }
        previous = token == Token.STRING ? "" : value;
    }

    private void keyword(String word) {
        switch (word) {
            case "insert", "update", "delete", "merge", "share" -> {
                boolean isClause = switch (previous) {
                    case "(", ")", "for", "key", "analyze", "analyse", "verbose" -> true;
                    // The clauses CYCLE and SEARCH of WITH end with the name of a column.
                    default -> beforePrevious.equals("using") || beforePrevious.equals("set");
                };
                mark(Clause.CHANGES_ROWS, isClause);
            }
            case "select" -> clauses.add(Clause.QUERY);
            case "into" -> mark(Clause.INTO, !previous.equals("insert") && !previous.equals("merge"));
            case "from" -> mark(Clause.FROM, depth == 0 && head(0).equals("copy"));
            case "stdout" -> mark(Clause.STDOUT, depth == 0 && previous.equals("to"));
            case "analyze", "analyse" -> mark(Clause.ANALYZE, head(0).equals("explain"));
            case "hold" -> mark(Clause.HOLD, previous.equals("with"));
            case "temp", "temporary" -> mark(Trait.RESOURCES, isTemporaryObject());
            case "tablespace" -> mark(Trait.CREATES_TABLESPACE, head.size() == 2 && previous.equals("create"));
            case "as" -> mark(Clause.AS, depth == 0);
            case "is" -> idCalls -= followsIdCall() ? 1 : 0;
            case "load" -> mark(Clause.UNUSUAL, head.size() == 1);
            case "execute" -> mark(Clause.UNUSUAL, clauses.contains(Clause.ANALYZE) || head(0).equals("create"));
            case "function", "procedure", "routine" -> {
                mark(Trait.DEFINES_CODE, DEFINITIONS.contains(head(0)));
                mark(Trait.REPLACES_CODE, previous.equals("drop") || previous.equals("replace"));
            }
            case "trigger", "view", "rule", "policy" -> mark(Trait.DEFINES_CODE, DEFINITIONS.contains(head(0)));
            case "only" -> mark(Trait.READ_ONLY, previous.equals("read"));
            case "write" -> mark(Trait.NEEDS_PRIMARY, previous.equals("read"));
            case "serializable" -> {
                mark(Trait.NEEDS_PRIMARY, previous.equals("level"));
                mark(Trait.SNAPSHOT, previous.equals("level"));
            }
            case "repeatable" -> mark(Trait.SNAPSHOT, previous.equals("level"));
            case "pg_prepared_xacts" -> traits.add(Trait.NEEDS_PRIMARY);
            case "chain" -> mark(Trait.CHAIN, previous.equals("and"));
            case "atomic" -> bodyDepth += previous.equals("begin") && head(0).equals("create") ? 1 : 0;
            case "case" -> bodyDepth += bodyDepth > 0 ? 1 : 0;
            case "end" -> bodyDepth -= bodyDepth > 0 ? 1 : 0;
            default -> {}
        }
    }

    private boolean followsIdCall() {
        return previous.equals(")") && beforePrevious.equals("(") && ID_FUNCTIONS.contains(lastCall);
    }

    private boolean isTemporaryObject() {
        return switch (previous) {
            case "create", "replace", "global", "local", "into" -> true;
            default -> false;
        };
    }

    private void opened() {
        boolean isTable = beforePrevious.equals("into") || beforePrevious.equals("copy");
        if (followsName && !isTable && !(head(0).equals("execute") && depth == 0)) {
            if (depth > 0 || !previous.equals(PROCESS_ID)) { // Outside parentheses, only a write can store it.
                words.add(Words.code(previous) | Words.CALLED);
            }
            call(previous);
        }
        depth++;
    }

    private void closed() {
        depth = Math.max(0, depth - 1);
        if (depth == setConfigDepth) {
            setConfigDepth = -1;
            mark(Trait.SETTINGS, !(previous.equals("true") && beforePrevious.equals(",")));
        }
    }

    private void call(String function) {
        lastCall = function;
        idCalls += ID_FUNCTIONS.contains(function) ? 1 : 0;
        switch (function) {
            case "nextval", "setval" -> traits.add(Trait.SEQUENCE);
            case "currval", "lastval" -> traits.add(Trait.LAST_VALUE);
            case PROCESS_ID -> traits.add(Trait.PROCESS_ID);
            case "pg_notify" -> clauses.add(Clause.CHANGES_ROWS);
            case "set_config" -> {
                traits.add(Trait.SET_CONFIG);
                mark(Trait.SETTINGS, setConfigDepth >= 0);
                setConfigDepth = depth;
            }
            default -> {}
        }
        // Slots exist only on the primary, and decoding reads WAL that may be undecided.
        if (function.startsWith("pg_logical_slot_") || function.contains("_replication_slot")) {
            traits.add(Trait.SEQUENCE);
            traits.add(Trait.SLOT);
        }
        if (function.startsWith("pg_advisory_") || function.startsWith("pg_try_advisory_")) {
            boolean isUnlock = function.contains("unlock");
            boolean isSessionLock = !isUnlock && !function.contains("xact");
            mark(Trait.ADVISORY_LOCK, !isUnlock);
            mark(Trait.RELEASES, isUnlock);
            mark(Trait.SESSION_LOCK, isSessionLock);
            mark(Trait.RESOURCES, isSessionLock);
        } else if (!HARMLESS.contains(function) && !UNDERSTOOD.contains(function)) {
            mark(Trait.OPAQUE, routines.size() == NAMES_MAX);
            if (routines.size() < NAMES_MAX) {
                routines.add(function);
            }
        }
    }

    private Kind kind() {
        return switch (head(0)) {
            case "select", "values", "table", "with", "(" -> query();
            case "insert", "update", "delete", "merge", "truncate" -> Kind.WRITE;
            case "notify" -> with(Kind.WRITE, Trait.MESSAGE);
            case "explain" -> clauses.contains(Clause.ANALYZE) && !isExplainedRead() ? Kind.OTHER : Kind.READ;
            case "copy" -> clauses.contains(Clause.FROM) ? Kind.COPY_IN : query() == Kind.READ ? Kind.READ : Kind.OTHER;
            case "declare" -> clauses.contains(Clause.HOLD) ? with(Kind.READ, Trait.RESOURCES) : Kind.READ;
            case "begin", "start" -> Kind.BEGIN;
            case "commit", "end" -> head(1).equals("prepared") ? Kind.OTHER : Kind.COMMIT;
            case "prepare" -> head(1).equals("transaction") ? with(Kind.COMMIT, Trait.TWO_PHASE) : Kind.OTHER;
            case "rollback", "abort" ->
                head(1).equals("prepared") ? Kind.OTHER : head.contains("to") ? Kind.SUBTRANSACTION : Kind.ROLLBACK;
            case "savepoint", "release" -> Kind.SUBTRANSACTION;
            case "set" -> isTransactionMode() ? Kind.SUBTRANSACTION : Kind.SET;
            case "reset" -> Kind.SET;
            case "show" -> Kind.SHOW;
            case "execute" -> Kind.EXECUTE;
            case "fetch", "move" -> Kind.CURSOR;
            case "close" -> with(Kind.CURSOR, Trait.RELEASES);
            case "deallocate" -> Kind.SESSION;
            case "unlisten" -> with(Kind.SESSION, Trait.RELEASES);
            case "discard" -> with(Kind.SESSION, Trait.RELEASES, Trait.RESETS);
            case "listen" -> with(Kind.OTHER, Trait.RESOURCES);
            case "drop" -> with(Kind.OTHER, Trait.RELEASES);
            case "do" -> with(Kind.OTHER, Trait.OPAQUE, Trait.SETTINGS);
            default -> Kind.OTHER;
        };
    }

    private Kind query() {
        return clauses.contains(Clause.INTO)
                ? Kind.OTHER
                : clauses.contains(Clause.CHANGES_ROWS) ? Kind.WRITE : Kind.READ;
    }

    private boolean isExplainedRead() {
        return query() == Kind.READ && head.stream().noneMatch(Set.of("create", "execute", "refresh")::contains);
    }

    private boolean isTransactionMode() {
        int at = head(1).equals("local") || head(1).equals("session") ? 2 : 1;
        return (head(at).equals("transaction") || head(at).equals("constraints"))
                && !head(at + 1).equals(".");
    }

    private Statement setting(Kind kind, Map<String, String> hints, int start) {
        boolean isSet = head(0).equals("set");
        boolean hasScope = isSet && (head(1).equals("local") || head(1).equals("session")) && !head(2).equals(".");
        int at = hasScope ? 2 : 1;
        var parts = new StringBuilder(head(at++));
        while (head(at).equals(".")) {
            parts.append('.').append(head(at + 1));
            at += 2;
        }
        String name = parts.toString().toLowerCase(Locale.ROOT);
        if (kind == Kind.SET && !(hasScope && head(1).equals("local"))) {
            traits.add(name.startsWith("omnisql.") ? Trait.OWN_SETTINGS : isSet ? Trait.SETTINGS : Trait.RESETS);
        }
        mark(Trait.COMMIT_MODE, isSet && name.equals(COMMIT_SETTING));
        Set<String> custom = isSet && name.contains(".") ? Set.of(name) : Set.of();
        return new Statement(
                kind,
                traits,
                name,
                isSet ? settingValue(at + 1) : null,
                null,
                hints,
                new Names(
                        Set.of(),
                        custom,
                        Words.NONE,
                        traits.contains(Trait.SETTINGS)
                                ? source(start).footprint().lasting()
                                : Footprint.NONE));
    }

    private @Nullable String settingValue(int at) {
        if (head(at).equals("default")) {
            return null;
        }
        return head(at).equals("-") ? "-" + head(at + 1) : head(at);
    }

    private String head(int index) {
        return index < head.size() ? head.get(index) : "";
    }

    private Kind with(Kind kind, Trait... more) {
        traits.addAll(List.of(more));
        return kind;
    }

    private void mark(Trait trait, boolean applies) {
        if (applies) {
            traits.add(trait);
        }
    }

    private void mark(Clause clause, boolean applies) {
        if (applies) {
            clauses.add(clause);
        }
    }
}
