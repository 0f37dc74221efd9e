package io.omnisql.router.code;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.postgres.sql.SpecialFunction;
import io.omnisql.router.code.Reference.Use;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Usage} of a text from its tokens, in linear time. In doubt it finds too much. */
final class UsageScanner {
    /** A text with more references counts as dynamic SQL. */
    private static final int REFERENCES_MAX = 10_000;

    /** How deep strings within strings are read as code. */
    private static final int NESTING_MAX = 2;

    private static final int EXCERPT_BYTES_MAX = 150;
    private static final Pattern SEQUENCE =
            Pattern.compile("\\('(?:\\w+\\.)?([a-z_][a-z_0-9]{0,62})'(?:::regclass)?\\)");
    private static final Pattern MINUS = Pattern.compile("(?:\\([\\s\\d]*+\\))?\\s*+-");

    /** Hours are also in the form that PostgreSQL prints for a view. */
    private static final Pattern MINUS_HOURS = Pattern.compile(
            MINUS + "\\s*+(?:interval\\s*+)?'(?:[1-9]\\d*+ ?(?:hour|day|week|mon|month|year)s?|(?!00)\\d\\d:00:00)'"
                    + "(?:::interval)?+(?!\\s*+[-+*/])",
            Pattern.CASE_INSENSITIVE);

    /** The cast of an object's name to its id, from the next token on. */
    private static final Pattern TO_NUMBER = Pattern.compile("[\\s)]*+::\\s*+(?:big)?int", Pattern.CASE_INSENSITIVE);

    private static final Pattern FROM_EXCLUDED = Pattern.compile(
            "=\\s*+excluded\\.\"?+(\\w++)\"?+\\s*+(?:[,;]|where\\b|returning\\b)", Pattern.CASE_INSENSITIVE);

    private static final Pattern KINDS = Pattern.compile("\\w|\\{[\\w\\s,\"]{1,50}}");
    private static final Set<String> IN_KIND_TESTS =
            Set.of("in", "not", "any", "all", "array", "char", "text", "when", "then");
    private static final Pattern OBJECT_TYPES =
            Pattern.compile("(?:to_)?reg(?:class|type|proc|procedure|oper|operator|namespace|role|collation)");

    private static final Set<String> BEFORE_COMMANDS = Set.of(";", "begin", "then", "else", "loop");
    private static final Set<String> BEFORE_ALTERED = Set.of("alter", "index", "sequence", "if", "exists");
    private static final Set<String> AFTER_CURSOR = Set.of("for", "is", "with", "without", "(");
    private static final Set<String> OTHER_DIRECTIONS =
            Set.of("prior", "first", "last", "absolute", "relative", "backward");
    private static final Set<String> CHANNEL_COMMANDS = Set.of("listen", "unlisten", "notify");
    private static final Set<String> BEFORE_OTHER_ONLY = Set.of("row", "rows", "read", "as");
    private static final Set<String> BEFORE_TEMPORARY = Set.of("create", "replace", "local", "global");
    private static final Set<String> TEMPORARY = Set.of("temp", "temporary", "local", "global");
    private static final Set<String> SHARED_OBJECTS =
            Set.of("role", "user", "group", "database", "tablespace", "owned");

    /** How the strings of a text are read. */
    enum Strings {
        /** Not at all. */
        VALUES,
        /** As parts of dynamic SQL. A value in a client's statement can name tables and functions, but is no command. */
        PARTS,
        /** As parts of dynamic SQL. A value in a client's statement can also be a command. */
        COMMANDS
    }

    private final byte[] text;
    private final Lexer lexer;
    private final Usage found;
    private final Set<Reference> implicitUses;
    private final Strings strings;
    private final boolean isCode;
    private final int nesting;

    /** The depths of parentheses at which a comma separates tables. */
    private final BitSet tableLists = new BitSet();

    /** The settings of the open calls of set_config, by their depths. */
    private final Map<Integer, String> settingCalls = new HashMap<>();

    private final Conditions conditions = new Conditions();

    private int depth;
    private String command = "";
    private String beforePrevious = "";
    private String previous = "";
    private String next = "";
    private String lastWritten = "";

    /** The use of the relation whose name comes next. */
    private @Nullable Use expected;

    private boolean isOnly;
    private boolean isInDefinition;
    private boolean isInUpsert;
    private boolean isBeforeIndexOrSequence;
    private boolean isAnalyzed;
    private boolean isInString;

    /** Whether the text is only a piece or a pattern of dynamic SQL. */
    private boolean isComputed;

    private boolean isInDeclarations;
    private boolean hasDiagnostics;
    private boolean isInKindTest;

    /** The values with which the text compares relkind. */
    private final BitSet kinds = new BitSet();

    /** The depth of the arguments of an open call for a sequence, or 0. */
    private int sequenceDepth;

    /** Whether the text is a value in a client's statement, which is only seldom executed. */
    private boolean isData;

    private UsageScanner(
            byte[] text, Usage found, Set<Reference> implicitUses, Strings strings, boolean isCode, int nesting) {
        this.implicitUses = implicitUses;
        this.text = text;
        this.lexer = new Lexer(text, Dialect.STANDARD);
        this.found = found;
        this.strings = strings;
        this.isCode = isCode;
        this.nesting = nesting;
    }

    /** Reads a client's statement, with the code of a DO. */
    static Usage ofStatement(byte[] text, Strings strings, Set<Reference> implicitUses) {
        return scan(text, false, strings, implicitUses);
    }

    /** Reads stored code. If that has dynamic SQL, its strings count as code too. */
    static Usage ofCode(byte[] text) {
        return ofCode(text, Set.of());
    }

    /** Like {@link #ofCode(byte[])}, and it also looks for these {@link ImplicitUses}. */
    static Usage ofCode(byte[] text, Set<Reference> implicitUses) {
        Usage plain = scan(text, true, Strings.VALUES, implicitUses);
        return plain.has(Feature.DYNAMIC) ? scan(text, true, Strings.PARTS, implicitUses) : plain;
    }

    private static Usage scan(byte[] text, boolean isCode, Strings strings, Set<Reference> implicitUses) {
        var found = new Usage(EnumSet.noneOf(Feature.class), new HashSet<>());
        new UsageScanner(text, found, implicitUses, strings, isCode, strings == Strings.VALUES ? 0 : NESTING_MAX)
                .run(true);
        return found;
    }

    private void run(boolean beginsWithCommand) {
        found.references().addAll(ImplicitUses.in(text, implicitUses));
        previous = beginsWithCommand ? ";" : "";
        for (Token token = advance(); token != Token.END; ) {
            if (token == Token.STRING) {
                string();
            }
            String value = next;
            Token following = advance();
            switch (token) {
                case SYMBOL -> symbol(value);
                case QUOTED_NAME -> name(value.replace("\"\"", "\""));
                case WORD -> word(value, following == Token.WORD || following == Token.QUOTED_NAME);
                default -> expected = null;
            }
            if (token != Token.QUOTED_NAME && !previous.equals(".")) {
                conditions.see(value, previous, depth);
            }
            beforePrevious = previous;
            previous = value;
            token = following;
        }
        mark(Feature.UNPARTITIONED_KIND, (kinds.get('r') && !kinds.get('p')) || (kinds.get('i') && !kinds.get('I')));
        if (hasDiagnostics) {
            for (String word : Diagnostics.scan(text, found.features())) {
                mark(Feature.VIOLATION_MESSAGE);
                refer(Use.MESSAGE, word);
            }
        }
    }

    private Token advance() {
        Token token = lexer.next();
        next = token == Token.STRING || token == Token.NUMBER || token == Token.END ? "" : lexer.value();
        return token;
    }

    /** A string that is only a part of a statement, such as the SET of an UPDATE, does not begin with a command. */
    private void string() {
        if (lexer.end() - lexer.start() == "'now'".length() && lexer.value().equalsIgnoreCase("now")) {
            time();
        }
        if (isInKindTest && KINDS.matcher(lexer.value()).matches()) {
            lexer.value().chars().forEach(kinds::set);
        }
        if (previous.equals("sqlstate") && (beforePrevious.equals("when") || beforePrevious.equals("or"))) {
            condition(lexer.value());
        }
        boolean isBody = !isCode && (command.equals("do") || (command.equals("create") && previous.equals("as")));
        if (isBody || (nesting > 0 && !command.equals("raise"))) {
            String code =
                    text[lexer.start()] == '$' ? lexer.value() : lexer.value().replace("''", "'");
            boolean isWhole =
                    !isCode || previous.equals("execute") || previous.equals("=") || beforePrevious.equals("format");
            var inner = new UsageScanner(
                    code.getBytes(StandardCharsets.ISO_8859_1), found, implicitUses, strings, true, nesting - 1);
            inner.isComputed =
                    isCode && !(previous.equals("execute") && lexer.end() < text.length && text[lexer.end()] == ';');
            inner.isData = isData || (!isCode && !isBody);
            inner.isInString = !isBody;
            inner.run(isWhole);
        }
    }

    private void symbol(String symbol) {
        switch (symbol) {
            case "(" -> {
                tableLists.set(++depth, expected != null);
                if (previous.equals("set_config")) {
                    beginSettingCall();
                }
            }
            case ")" -> {
                endSettingCall();
                sequenceDepth = depth == sequenceDepth ? 0 : sequenceDepth;
                depth = Math.max(0, depth - 1);
                expected = null;
            }
            case "," -> expected = tableLists.get(depth) ? Use.READ : null;
            case ";" -> {
                endTables();
                isInUpsert = false;
            }
            case "." -> {}
            default -> expected = null;
        }
    }

    private void beginSettingCall() {
        if (settingCalls.size() < REFERENCES_MAX) {
            settingCalls.put(depth, SettingName.inCall(text, lexer.start(), !isCode));
        } else {
            setting(Use.SET, SettingName.UNKNOWN);
        }
    }

    /** A scope that is no constant may be either. */
    private void endSettingCall() {
        String name = settingCalls.remove(depth);
        String isLocal = beforePrevious.equals(",") ? previous : "";
        if (name != null && !isLocal.equals("false")) {
            setting(Use.SET_LOCAL, name);
        }
        if (name != null && !isLocal.equals("true")) {
            setting(Use.SET, name);
        }
    }

    private void setting(Use scope, String name) {
        mark(scope == Use.SET ? Feature.SESSION_SETTING : Feature.LOCAL_SETTING);
        found.references()
                .add(new Reference(scope, found.references().size() < REFERENCES_MAX ? name : SettingName.UNKNOWN));
    }

    private void word(String word, boolean isBeforeName) {
        if (BEFORE_COMMANDS.contains(previous)) {
            command = word;
            isInDeclarations = word.equals("declare") || (isInDeclarations && !word.equals("begin"));
            isInDefinition = false;
            if ((isBeforeName || isBeforeChannel()) && (!isData || strings == Strings.COMMANDS)) {
                command();
            }
        }
        mark(
                Feature.ROW_LOCK,
                (previous.equals("for") || previous.equals("key")) && (word.equals("update") || word.equals("share")));
        if (previous.equals("when") || previous.equals("or")) {
            condition(word);
        }
        if (isCode && command.equals("explain")) {
            explained(word);
        }
        if (command.equals("refresh") && (previous.equals("materialized") || word.equals("concurrently"))) {
            expected = Use.INSERT;
        } else if (previous.equals(".") || !takeClause(word)) {
            name(word);
        }
    }

    /** Whether the command is UNLISTEN *, or gets its channel from format() or a concatenation. */
    private boolean isBeforeChannel() {
        return CHANNEL_COMMANDS.contains(command)
                && (next.equals("%")
                        || (next.isEmpty() && text[text.length - 1] == ' ')
                        || (next.equals("*") && command.equals("unlisten")));
    }

    /** Outside of dynamic SQL, INTO names a variable. */
    private void explained(String word) {
        isAnalyzed = word.equals("analyze") || word.equals("analyse") || (isAnalyzed && !word.equals("explain"));
        boolean selectsInto =
                isInString && word.equals("into") && !previous.equals("insert") && !previous.equals("merge");
        mark(
                Feature.EXPLAINED_DEFINITION,
                isAnalyzed && (word.equals("create") || selectsInto) && !TEMPORARY.contains(next));
    }

    /** The name or the code of an error, or of its class, in an EXCEPTION clause. */
    private void condition(String condition) {
        if (isCode) {
            found.features().addAll(CaughtConditions.featuresOf(condition));
        }
    }

    private void command() {
        boolean isCaseResult = next.equals("end") || next.equals("else") || next.equals("when");
        switch (isCode && !isCaseResult ? command : "") {
            case "set", "reset" -> {
                if (next.equals("constraints") || next.equals("transaction")) { // The router cannot copy these modes.
                    setting(Use.SET_LOCAL, SettingName.UNKNOWN);
                } else {
                    setting(
                            next.equals("local") ? Use.SET_LOCAL : Use.SET,
                            SettingName.inCommand(text, lexer.start(), found.has(Feature.DYNAMIC)));
                }
            }
            case "open" -> mark(Feature.DEFERRED);
            case "fetch", "move" -> mark(Feature.BACKWARD_FETCH, OTHER_DIRECTIONS.contains(next));
            case "create", "alter", "drop" -> {
                mark(SHARED_OBJECTS.contains(next) ? Feature.ROLES : Feature.DEFINITION);
                isInDefinition = !command.equals("drop") && !TEMPORARY.contains(next);
                isBeforeIndexOrSequence = command.equals("alter") && (next.equals("index") || next.equals("sequence"));
                mark(
                        Feature.COMPUTED_DEFINITION,
                        isInDefinition && isComputed && !(command.equals("create") && next.equals("index")));
            }
            case "reassign" -> mark(Feature.ROLES, next.equals("owned"));
            case "comment" -> mark(Feature.DEFINITION, next.equals("on"));
            case "grant", "revoke" -> mark(Feature.ROLES);
            case "lock" -> mark(Feature.TABLE_LOCK);
            case "notify" -> mark(Feature.NOTIFY);
            case "listen" -> mark(Feature.LISTEN, !isData && !isInDeclarations);
            case "unlisten" -> mark(Feature.CHANNELS, !isData && !isInDeclarations);
            default -> {}
        }
    }

    /** Follows the keywords that say where tables stand. Returns false for any other word. */
    private boolean takeClause(String word) {
        isInUpsert &= !word.equals("returning");
        switch (word) {
            case "from", "join", "using", "table" -> {
                expected = previous.equals("delete") ? Use.DELETE : Use.READ;
                tableLists.set(depth);
            }
            case "into" -> expected = previous.equals("insert") || previous.equals("merge") ? Use.INSERT : null;
            case "copy", "lock" -> {
                if (!word.equals(command)) {
                    return false;
                }
                expected = word.equals("copy") ? Use.INSERT : Use.READ;
            }
            case "update" -> {
                if (next.equals("set")) { // Of MERGE or ON CONFLICT.
                    refer(Use.UPDATE, lastWritten);
                    isInUpsert = isCode && previous.equals("do");
                } else if (!previous.equals("for") && !previous.equals("key")) {
                    expected = Use.UPDATE;
                }
            }
            case "delete" -> {
                if (!next.equals("from")) { // Of MERGE.
                    refer(Use.DELETE, lastWritten);
                }
            }
            case "only" -> {
                isOnly = expected != null || (!isInString && !BEFORE_OTHER_ONLY.contains(previous));
                mark(Feature.ONLY, isOnly);
                expected = isOnly && expected == null ? Use.READ : expected;
            }
            case "with" -> {
                if (!next.equals("ordinality") && !next.equals("time")) {
                    endTables();
                }
            }
            case "select", "values", "where", "set", "order", "returning", "loop" -> endTables();
            case "group" -> {
                mark(Feature.GROUP_BY, next.equals("by"));
                endTables();
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void endTables() {
        tableLists.clear(depth);
        expected = null;
    }

    private void name(String name) {
        if (next.equals(".")) {
            mark(Feature.CATALOG, name.equals("information_schema"));
            mark(Feature.TEMPORARY, name.equals("pg_temp"));
            return;
        }
        catalogWord(name);
        if (isInDefinition) {
            define(name);
        }
        if (isInUpsert) {
            assignInUpsert(name);
        }
        if (next.equals("(") && expected != Use.INSERT) {
            call(name);
        } else if (expected != null) {
            relation(expected, name);
        }
        expected = null;
        isOnly = false;
        specialWord(name);
    }

    private void catalogWord(String name) {
        isInKindTest = name.equals("relkind") || (isInKindTest && IN_KIND_TESTS.contains(name));
        if (sequenceDepth == 0
                && name.contains("reg")
                && OBJECT_TYPES.matcher(name).matches()) {
            mark(Feature.OBJECT_NAME);
            mark(Feature.OBJECT_NUMBER, TO_NUMBER.matcher(following()).lookingAt());
        }
        mark(Feature.OBJECT_NUMBER, name.equals("oid") && (previous.equals(":") || previous.equals("as")));
    }

    private void specialWord(String name) {
        switch (previous.equals("as") ? "" : name) {
            case "ctid", "tableoid" -> mark(Feature.ROW_ADDRESS);
            case "xmin", "xmax", "cmin", "cmax" -> mark(Feature.ROW_VERSION);
            case "tg_table_name", "tg_table_schema", "tg_relname", "tg_relid" ->
                mark(
                        beforePrevious.equals("pg_partition_root") ? Feature.TRIGGER_ROOT : Feature.TRIGGER_TABLE,
                        !command.equals("raise"));
            case "on" ->
                mark(
                        Feature.ROLES,
                        isCode
                                && command.equals("comment")
                                && previous.equals(command)
                                && SHARED_OBJECTS.contains(next));
            case "temp", "temporary" -> mark(Feature.TEMPORARY, BEFORE_TEMPORARY.contains(previous));
            case "cursor" -> mark(Feature.DEFERRED, AFTER_CURSOR.contains(next));
            case "deferrable" -> mark(Feature.DEFERRED, previous.equals(";"));
            case "sqlerrm", "stacked" -> hasDiagnostics |= isCode;
            case "omnisql_group_ids" -> mark(Feature.GROUP_OBJECT_NUMBER);
            case "omnisql_shard_key" -> mark(Feature.KEY_TRIGGER, isAtStart(name) && maySetColumn(next));
            case "omnisql_own_context" -> mark(Feature.OWN_CONTEXT);
            case "overriding" -> mark(Feature.IGNORED_IDENTITY, next.equals("user"));
            case "current_catalog" -> mark(Feature.CATALOG);
            case "omnisql_volatile" -> mark(Feature.VOLATILE);
            case "omnisql_for_statement" -> mark(Feature.STATEMENT_TRIGGER);
            case "exception" -> mark(Feature.HANDLER, isCode && next.equals("when"));
            case "current_timestamp", "current_time", "localtimestamp", "localtime" -> time();
            case "current_date" -> mark(Feature.DATE);
            case "clock_timestamp", "statement_timestamp", "timeofday" -> mark(Feature.CLOCK);
            case "tablesample" -> mark(Feature.SAMPLE);
            case "nowait" -> mark(Feature.NO_WAIT);
            case "locked" -> mark(Feature.NO_WAIT, previous.equals("skip"));
            case "others" -> mark(Feature.CATCH_ALL, previous.equals("when") || previous.equals("or"));
            case "execute" -> mark(Feature.DYNAMIC, isCode);
            case "default" -> {
                if (previous.equals("=")) {
                    sequence(Feature.SHARDED_DEFAULT, Use.DRAW);
                }
            }
            default -> {}
        }
    }

    private boolean isAtStart(String word) {
        return lexer.start() == word.length() + 1;
    }

    private boolean maySetColumn(String name) {
        Set<String> assigned = TriggerRow.assignedBy(new String(text, StandardCharsets.ISO_8859_1));
        return assigned.contains(TriggerRow.ANY_COLUMN) || assigned.contains(name.replace("\"\"", "\""));
    }

    /** The columns of the values are qualified here. The value from EXCLUDED cannot be another shard key, because it has caused the conflict. */
    private void assignInUpsert(String name) {
        Matcher value = FROM_EXCLUDED.matcher(following());
        if (!previous.equals(".") && !(value.lookingAt() && value.group(1).equalsIgnoreCase(name))) {
            refer(Use.UPSERT, name);
        }
    }

    private void define(String name) {
        refer(Use.DEFINE, name);
        if (isBeforeIndexOrSequence && !BEFORE_ALTERED.contains(name)) {
            isBeforeIndexOrSequence = false;
            mark(Feature.ALTERS_INDEX_OR_SEQUENCE, !next.equals("rename"));
        }
    }

    private void relation(Use use, String name) {
        mark(Feature.CATALOG, name.startsWith("pg_"));
        refer(Use.READ, name);
        if (use == Use.UPDATE && name.equals("pg_settings")) {
            setting(Use.SET, SettingName.UNKNOWN);
        }
        if (isOnly) {
            refer(Use.ONLY, name);
        }
        if (use != Use.READ) {
            mark(Feature.WRITE);
            refer(use, name);
            lastWritten = name;
        }
    }

    private void call(String function) {
        refer(Use.CALL, function);
        SpecialFunction.of(function).ifPresent(this::call);
    }

    /** Across groups, the router's PostgreSQL refuses all other functions that depend on the server. */
    private void call(SpecialFunction kind) {
        switch (kind) {
            case NEXT_VALUE -> sequence(Feature.NEXT_VALUE, Use.DRAW);
            case LAST_VALUE -> sequence(Feature.LAST_VALUE, Use.RECALL);
            case SET_VALUE -> sequence(Feature.SET_VALUE, Use.DRAW);
            case SNAPSHOT_EXPORT -> mark(Feature.SNAPSHOT_EXPORT);
            case REPLICATION_SLOT -> mark(Feature.REPLICATION_SLOT);
            case TRANSACTION_ID -> mark(Feature.TRANSACTION_ID);
            case TRANSACTION_TIME -> time();
            case SEED -> mark(Feature.SEED);
            case RANDOM -> mark(Feature.RANDOM);
            case HIDDEN_STATE -> setting(Use.SET, SettingName.UNKNOWN);
            case NOTIFY -> mark(Feature.NOTIFY);
            case CHANNELS -> mark(Feature.CHANNELS);
            case DYNAMIC_SQL -> mark(Feature.DYNAMIC);
            case SESSION_LOCK, TRANSACTION_LOCK, UNLOCK, LARGE_OBJECT -> {
                mark(Feature.FIRST_GROUP);
                mark(Feature.SESSION_LOCK, kind == SpecialFunction.SESSION_LOCK);
            }
            // called.sql tells the first from a client's function of the same name. Each group has its own processes.
            case SETTING, PROCESS_ID -> {}
        }
    }

    private void time() {
        String operator = previous.equals("=") ? beforePrevious : previous;
        boolean isNamedArgument = operator.equals(">") && beforePrevious.equals("=");
        boolean isCompared = conditions.isOpen() || operator.equals("<") || (operator.equals(">") && !isNamedArgument);
        if (isCompared) {
            mark(MINUS_HOURS.matcher(following()).lookingAt() ? Feature.PAST_CONDITION : Feature.TIME_CONDITION);
        } else {
            mark(Feature.TIME);
            mark(Feature.PAST_TIME, MINUS.matcher(following()).lookingAt());
        }
    }

    /** An excerpt of the text, from the next token on. */
    private String following() {
        int length = Math.min(text.length - lexer.start(), EXCERPT_BYTES_MAX);
        return new String(text, lexer.start(), length, StandardCharsets.ISO_8859_1);
    }

    /** The next token opens the arguments, if there are any. */
    private void sequence(Feature feature, Use use) {
        sequenceDepth = next.equals("(") ? depth + 1 : 0;
        Matcher constant = SEQUENCE.matcher(following());
        mark(feature);
        refer(use, constant.lookingAt() ? constant.group(1) : "");
    }

    private void refer(Use use, String name) {
        if (found.references().size() < REFERENCES_MAX) {
            found.references().add(new Reference(use, name));
        } else {
            mark(Feature.DYNAMIC);
        }
    }

    private void mark(Feature feature) {
        found.features().add(feature);
    }

    private void mark(Feature feature, boolean applies) {
        if (applies) {
            mark(feature);
        }
    }
}
