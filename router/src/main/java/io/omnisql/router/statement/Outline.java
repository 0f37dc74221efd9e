package io.omnisql.router.statement;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.postgres.sql.SpecialFunction;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What a router knows about one statement. Texts are raw: each character stands for one byte.
 *
 * @param traits what a node knows about it
 * @param words its first tokens
 */
public record Outline(Statement traits, List<Word> words, Set<Mark> marks) {
    private static final int WORDS_MAX = 400;
    private static final int VALUE_BYTES_MAX = 256;
    private static final Set<String> ROLES = Set.of("role", "user", "group");

    private static final Word NONE = new Word(Token.END, "", 0, 0);

    /** A token, with keywords in lower case and without quotes, and its offsets in the statement. */
    public record Word(Token token, String text, int start, int end) {
        boolean isName() {
            return token == Token.WORD || token == Token.QUOTED_NAME;
        }

        boolean is(String keywordOrSymbol) {
            return (token == Token.WORD || token == Token.SYMBOL) && text.equals(keywordOrSymbol);
        }

        boolean isIn(Set<String> keywordsAndSymbols) {
            return is(text) && keywordsAndSymbols.contains(text);
        }
    }

    /** Something that occurs anywhere in the statement. */
    public enum Mark {
        FROM,
        /** A system catalog after FROM. */
        CATALOG,
        /** currval or lastval. */
        LAST_VALUE,
        /** setval. Only the first group has the values of every sequence. */
        SET_VALUE,
        /** Advisory locks or large objects, which all clients must have in the same group. */
        FIRST_GROUP
    }

    /** Reads one statement, about which a node's classifier has said this. */
    public static Outline of(byte[] sql, Statement traits) {
        var lexer = new Lexer(sql, Dialect.STANDARD);
        List<Word> words = new ArrayList<>();
        Set<Mark> marks = EnumSet.noneOf(Mark.class);
        String previous = "";
        for (Token token = lexer.next(); token != Token.END; token = lexer.next()) {
            String text = lexer.end() - lexer.start() <= VALUE_BYTES_MAX ? lexer.value() : "";
            if (words.size() < WORDS_MAX && !(token == Token.SYMBOL && text.equals(";"))) {
                words.add(new Word(token, text, lexer.start(), lexer.end()));
            }
            if (token == Token.WORD && text.equals("from")) {
                marks.add(Mark.FROM);
            } else if (previous.equals("from") && (text.startsWith("pg_") || text.equals("information_schema"))) {
                marks.add(Mark.CATALOG);
            } else if (token == Token.SYMBOL && text.equals("(") && SpecialFunction.LAST_VALUE.has(previous)) {
                marks.add(Mark.LAST_VALUE);
            } else if (token == Token.SYMBOL && text.equals("(") && SpecialFunction.SET_VALUE.has(previous)) {
                marks.add(Mark.SET_VALUE);
            }
            previous = text;
        }
        if (traits.has(Trait.ADVISORY_LOCK)
                || (traits.has(Trait.RELEASES) && traits.kind() == Kind.READ)
                || traits.routines().stream().anyMatch(SpecialFunction.LARGE_OBJECT::has)) {
            marks.add(Mark.FIRST_GROUP);
        }
        return new Outline(traits, words, marks);
    }

    /** The token at this position; an empty one after the end. */
    public Word word(int position) {
        return position >= 0 && position < words.size() ? words.get(position) : NONE;
    }

    /** Whether the token at this position is this keyword or symbol. */
    public boolean has(int position, String keywordOrSymbol) {
        return word(position).is(keywordOrSymbol);
    }

    /** Whether {@link #words} has all its tokens. */
    boolean isWhole() {
        return words.size() < WORDS_MAX;
    }

    /** Whether it has the mark. */
    public boolean has(Mark mark) {
        return marks.contains(mark);
    }

    /** The name at the end, as of a savepoint or a cursor. */
    public String lastName() {
        return word(words.size() - 1).text();
    }

    /** Whether it is a query that calls none of the clients' functions, and so writes nothing. */
    public boolean isPlainRead() {
        return traits.kind() == Kind.READ && callsOnlyPlainFunctions();
    }

    /** Whether it changes or locks rows, and itself calls none of the clients' functions. */
    public boolean isPlainWrite() {
        return traits.kind() == Kind.WRITE && callsOnlyPlainFunctions();
    }

    private boolean callsOnlyPlainFunctions() {
        return traits.routines().isEmpty()
                && !traits.has(Trait.SEQUENCE)
                && !traits.has(Trait.OPAQUE)
                && !has(Mark.FIRST_GROUP);
    }

    /** Whether it is LOCK or SET CONSTRAINTS, which reach the groups but take no snapshot there. */
    public boolean needsNoSnapshot() {
        return has(0, "lock") || (has(0, "set") && has(1, "constraints"));
    }

    /** Whether it is a query such as {@code SELECT 1}. */
    public boolean readsNoTable() {
        return has(0, "select")
                && isPlainRead()
                && !has(Mark.FROM)
                && isWhole()
                && words.stream().noneMatch(word -> word.is("table"));
    }

    /** Whether it changes roles, rights or the database, which a group's event triggers do not all see. */
    public boolean isAboutRoles() {
        return has(0, "grant")
                || has(0, "revoke")
                || has(0, "reassign")
                || has(1, "owned")
                || has(1, "database")
                || ROLES.contains(word(1).text())
                || (has(0, "comment") && (has(2, "role") || has(2, "database")));
    }

    /** Whether it changes the owner, the privileges or the comment of a large object. */
    public boolean isAboutLargeObject() {
        if (has(0, "alter")) {
            return has(1, "large");
        }
        return (has(0, "grant") || has(0, "revoke") || has(0, "comment"))
                && IntStream.range(1, words.size())
                        .anyMatch(i -> has(i, "on") && has(i + 1, "large") && has(i + 2, "object"));
    }

    /** How a router executes it. */
    public Action action() {
        return switch (traits.kind()) {
            case BEGIN -> Action.BEGIN;
            case COMMIT -> has(0, "prepare") ? Action.UNSUPPORTED : Action.COMMIT;
            case ROLLBACK -> Action.ROLLBACK;
            case SUBTRANSACTION -> subtransaction();
            case SET -> Action.SETTING;
            case SHOW ->
                has(1, "omnisql") && !word(3).text().startsWith("shard_") ? Action.SHOW_IN_GROUP : Action.LOCAL;
            case PREPARE -> Action.PREPARE;
            case CURSOR -> Action.CURSOR;
            case SESSION -> session();
            case READ -> onlySetsSettings() ? Action.SETTING : Action.DATA;
            case WRITE -> has(0, "truncate") ? Action.EVERYWHERE : Action.DATA;
            case COPY_IN, EXECUTE -> Action.DATA;
            case OTHER -> other();
        };
    }

    /** Tables, sequences and locks need a group. */
    private boolean onlySetsSettings() {
        return traits.has(Trait.SET_CONFIG) && marks.isEmpty() && !traits.has(Trait.SEQUENCE);
    }

    private Action session() {
        return switch (word(0).text()) {
            case "deallocate" -> Action.DEALLOCATE;
            case "discard" -> Action.DISCARD;
            case "unlisten" -> Action.UNLISTEN;
            default -> Action.LOCAL;
        };
    }

    private Action subtransaction() {
        return switch (word(0).text()) {
            case "savepoint" -> Action.SAVEPOINT;
            case "release" -> Action.RELEASE;
            case "set" -> has(1, "constraints") ? Action.EVERYWHERE : Action.TRANSACTION_MODE;
            default -> Action.ROLLBACK_TO;
        };
    }

    private Action other() {
        return switch (word(0).text()) {
            case "create", "alter", "drop", "grant", "revoke", "comment", "reassign", "security", "import" ->
                Action.DEFINITION;
            case "lock" -> Action.EVERYWHERE;
            case "vacuum", "analyze", "analyse", "reindex", "cluster", "checkpoint" -> Action.MAINTENANCE;
            case "listen" -> Action.LISTEN;
            case "commit", "rollback" -> Action.UNSUPPORTED;
            case "call" -> word(1).text().equals("omnisql") && has(2, ".") ? Action.COMMAND : Action.DATA;
            default -> Action.DATA;
        };
    }
}
