package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.postgres.sql.Pin.Reason;
import io.omnisql.postgres.sql.Statement.Trait;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A text in SQL or PL/pgSQL: what it does to its session by itself, and the words by which it may reach {@link StoredCode}. */
final class Source {
    private static final int TOKENS_MAX = 200_000;
    private static final String STRING = "'";
    private static final Set<String> BEFORE_STATEMENT = Set.of("", ";", "begin", "atomic", "then", "else", "loop");
    private static final Set<String> BEFORE_TEMPORARY = Set.of("create", "replace", "global", "local", "into");
    private static final Set<String> AFTER_VARIABLE = Set.of(":", "=", ".", "[", "end", "else", "when");
    private static final Set<String> AFTER_STATIC_EXECUTE = Set.of("function", "procedure", "on");
    private static final Set<String> TRANSACTION_SCOPES = Set.of("local", "transaction", "constraints");
    static final Set<String> WRITES = Set.of("insert", "update", "delete", "merge", "truncate", "copy", "refresh");

    /** Strings begin with {@link #STRING}. */
    private final List<String> tokens = new ArrayList<>();

    private final Words words;
    private Footprint footprint = Footprint.NONE;

    /** Reads a raw text in linear time. A DO statement stands for its body. */
    Source(String text, Dialect dialect) {
        Words.Builder names = split(text, dialect);
        if (at(0).equals("do")) {
            names = split(body(), dialect);
        }
        words = names.take(tokens.stream().anyMatch(WRITES::contains));
        Deque<Integer> parentheses = new ArrayDeque<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (at(i).equals("(")) {
                parentheses.push(i);
            } else if (at(i).equals(")") && !parentheses.isEmpty()) {
                add(call(parentheses.pop(), i));
            } else if (beginsStatement(i)) {
                add(statement(i));
            }
            add(clause(i));
            add(undecidedWal(i));
        }
    }

    Words words() {
        return words;
    }

    Footprint footprint() {
        return footprint;
    }

    List<String> tokens() {
        return tokens;
    }

    /** Whether the token at this index may be the first of a statement. */
    boolean beginsStatement(int index) {
        return BEFORE_STATEMENT.contains(at(index - 1)) && !AFTER_VARIABLE.contains(at(index + 1));
    }

    private Words.Builder split(String text, Dialect dialect) {
        tokens.clear();
        var names = new Words.Builder();
        var events = new TriggerEvents(names);
        var lexer = new Lexer(text.getBytes(StandardCharsets.ISO_8859_1), dialect);
        while (lexer.next() != Token.END && tokens.size() < TOKENS_MAX) {
            String value = lexer.value();
            events.take(lexer, value);
            if (lexer.token() == Token.STRING) {
                boolean isQuoted = text.charAt(lexer.start()) != '$';
                addIf(isQuoted && at(0).equals("do") && value.contains("\\"), Reason.UNREAD_CODE);
                value = STRING + (isQuoted ? value.replace("''", "'") : value);
            } else if (lexer.symbol() == '(') {
                names.add(Words.code(at(tokens.size() - 1)) | Words.CALLED);
            } else if (lexer.token() == Token.WORD || lexer.token() == Token.QUOTED_NAME) {
                names.add(Words.code(value));
                addIf(lexer.isEscapedName(), Reason.UNREAD_CODE);
                add(lexer.isEscapedName() ? Footprint.of(Trait.COMMIT_MODE, Trait.TRANSACTION_IDS) : Footprint.NONE);
            }
            tokens.add(value);
        }
        addIf(lexer.token() != Token.END, Reason.UNREAD_CODE);
        return names;
    }

    private String body() {
        var body = new StringBuilder();
        for (int i = 1; i < tokens.size(); i++) {
            if (at(i - 1).equals("language")) {
                addIf(!at(i).replace(STRING, "").equals("plpgsql"), Reason.FOREIGN_CODE);
            } else if (at(i).startsWith(STRING)) {
                body.append(at(i).substring(1));
            }
        }
        return body.toString();
    }

    private Footprint statement(int start) {
        return switch (at(start)) {
            case "set" -> set(start + 1);
            case "reset" -> set(start + 1).with(Footprint.of(Trait.SETTINGS));
            case "create" -> Footprint.of(Trait.CREATES);
            case "listen" -> Footprint.of(Trait.RESOURCES);
            case "unlisten", "discard", "drop" -> Footprint.of(Trait.RELEASES);
            case "prepare", "deallocate", "do" -> Footprint.of(Reason.DYNAMIC_SQL);
            case "copy" -> Footprint.of(Trait.IRREVERSIBLE);
            case "load" -> Footprint.of(Reason.FOREIGN_CODE);
            default -> Footprint.NONE;
        };
    }

    private Footprint clause(int index) {
        boolean isResource = switch (at(index)) {
            case "temp", "temporary" -> BEFORE_TEMPORARY.contains(at(index - 1));
            case "pg_temp" -> true;
            case "hold" -> at(index - 1).equals("with");
            default -> false;
        };
        if (isResource) {
            return Footprint.of(Trait.RESOURCES);
        }
        if (at(index).equals("execute") && !AFTER_STATIC_EXECUTE.contains(at(index + 1))) {
            return Footprint.of(Reason.DYNAMIC_SQL);
        }
        return Footprint.NONE;
    }

    /** Any mention counts, because a string may become the name of a setting, or dynamic SQL. */
    private Footprint undecidedWal(int index) {
        String token = at(index).toLowerCase(Locale.ROOT);
        boolean showsIds = token.startsWith(STRING)
                ? Classifier.ID_FUNCTIONS.stream().anyMatch(token::contains)
                : Classifier.ID_FUNCTIONS.contains(token) && has(index + 1, "(") && !has(index + 2, ")", "is");
        Footprint ids = showsIds ? Footprint.of(Trait.TRANSACTION_IDS) : Footprint.NONE;
        return token.contains(Classifier.COMMIT_SETTING) ? ids.with(Footprint.of(Trait.COMMIT_MODE)) : ids;
    }

    private Footprint set(int start) {
        boolean mayBeScope = !at(start + 1).equals(".");
        if (mayBeScope && TRANSACTION_SCOPES.contains(at(start))) {
            return at(start).equals("local") ? Footprint.ofLocalSetting(dottedName(start + 1)) : Footprint.NONE;
        }
        return Footprint.ofSetting(dottedName(mayBeScope && at(start).equals("session") ? start + 1 : start));
    }

    private String dottedName(int first) {
        var name = new StringBuilder(at(first));
        for (int i = first + 1; at(i).equals("."); i += 2) {
            name.append('.').append(at(i + 1));
        }
        return name.toString();
    }

    /** A call of set_config is understood if it is local, or if its first argument is nothing but a string or a parameter. */
    private Footprint call(int open, int close) {
        if (!at(open - 1).equals("set_config")) {
            return Footprint.NONE;
        }
        boolean isLocal = has(close - 2, ",", "true") || has(close - 4, "is_local", "=", ">", "true");
        if (at(open + 1).startsWith(STRING) && endsArgument(open + 2)) {
            String name = at(open + 1).substring(1);
            return isLocal ? Footprint.ofLocalSetting(name) : Footprint.ofSetting(name);
        }
        if (at(open + 1).equals("$") && at(open + 2).matches("\\d{1,5}") && endsArgument(open + 3)) {
            Set<String> parameter = Set.of("$" + at(open + 2));
            return isLocal
                    ? Footprint.ofLocalSettings(parameter)
                    : new Footprint(Set.of(Trait.SETTINGS), parameter, parameter, null);
        }
        if (isLocal) {
            return Footprint.ofLocalSetting(Footprint.ANY_SETTING);
        }
        // The form of pg_dump. A survey finds every setting that pg_settings lists.
        boolean isListed = has(open + 1, "name", ",") && has(close + 1, "from", "pg_settings", "where");
        return isListed ? Footprint.of(Trait.SETTINGS) : Footprint.of(Reason.COMPUTED_SETTING);
    }

    private boolean endsArgument(int index) {
        return has(index, ",") || has(index, ":", ":", "text", ",") || has(index, ":", ":", "varchar", ",");
    }

    private boolean has(int start, String... expected) {
        int end = start + expected.length;
        return start >= 0 && end <= tokens.size() && tokens.subList(start, end).equals(List.of(expected));
    }

    private String at(int index) {
        return index >= 0 && index < tokens.size() ? tokens.get(index) : "";
    }

    private void add(Footprint more) {
        footprint = footprint.with(more);
    }

    private void addIf(boolean applies, Reason reason) {
        if (applies) {
            add(Footprint.of(reason));
        }
    }
}
