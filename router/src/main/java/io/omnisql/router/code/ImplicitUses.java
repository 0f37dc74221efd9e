package io.omnisql.router.code;

import static java.util.Map.entry;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.router.code.Reference.Use;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the operators, types and fields in a text that may have a function behind them, in linear time. In doubt it finds too much. */
final class ImplicitUses {
    /** The uses that it can find. */
    static final Set<Use> USES = Set.of(Use.OPERATOR, Use.TYPE, Use.FIELD, Use.COLUMN);

    private static final String OPERATOR_CHARACTERS = "+-*/<>=~!@#%^&|`?";
    private static final int OPERATOR_LENGTH_MAX = 63;

    /** The syntax for which PostgreSQL looks up operators of other names. */
    private static final Map<String, List<String>> OPERATORS = Map.ofEntries(
            entry("!=", List.of("<>")),
            entry("like", List.of("~~", "!~~")),
            entry("ilike", List.of("~~*", "!~~*")),
            entry("similar", List.of("~", "!~")),
            entry("between", List.of("<", "<=", ">", ">=")),
            entry("in", List.of("=", "<>")),
            entry("case", List.of("=")),
            entry("distinct", List.of("=")),
            entry("nullif", List.of("=")),
            entry("using", List.of("=")),
            entry("natural", List.of("=")));

    /** The syntax for which PostgreSQL looks up types of other names. */
    private static final Map<String, List<String>> TYPES = Map.ofEntries(
            entry("smallint", List.of("int2")),
            entry("int", List.of("int4")),
            entry("integer", List.of("int4")),
            entry("bigint", List.of("int8")),
            entry("real", List.of("float4")),
            entry("float", List.of("float4", "float8")),
            entry("double", List.of("float8")),
            entry("dec", List.of("numeric")),
            entry("decimal", List.of("numeric")),
            entry("boolean", List.of("bool")),
            entry("char", List.of("bpchar")),
            entry("nchar", List.of("bpchar")),
            entry("character", List.of("bpchar")),
            entry("varying", List.of("varchar", "varbit")),
            entry("zone", List.of("timetz", "timestamptz")));

    /** A column or a table follows these. It often has the name of a type. */
    private static final Set<String> BEFORE_VALUES = Set.of("""
            select distinct where having and or not on by set when then else from join using table only into update copy""".split(" ", -1));

    private final Set<Reference> wanted;
    private final Set<Reference> found = new HashSet<>();
    private String operator = "";
    private String previous = "";

    /** The last two parts of the last name. */
    private String name = "";

    private String qualifier = "";
    private boolean mayBeType;
    private boolean isTable;
    private boolean isInParameterTypes;

    private ImplicitUses(Set<Reference> wanted) {
        this.wanted = wanted;
    }

    /** Those of the wanted references that the text has. Most schemas want none, and then it reads nothing. */
    static Set<Reference> in(byte[] text, Set<Reference> wanted) {
        if (wanted.isEmpty()) {
            return Set.of();
        }
        var uses = new ImplicitUses(wanted);
        var lexer = new Lexer(text, Dialect.STANDARD);
        Token before = Token.END;
        do {
            int end = lexer.end();
            Token token = lexer.next();
            String value = token == Token.STRING ? "'" : lexer.value().replace("\"\"", "\"");
            uses.followOperator(
                    token == Token.SYMBOL && OPERATOR_CHARACTERS.contains(value) ? value : "", end == lexer.start());
            uses.followName(before, token, value);
            before = token;
        } while (before != Token.END);
        return uses.found;
    }

    /** Signs at the end can be operators of their own, as in {@code a=-1}. */
    private void followOperator(String character, boolean isAdjacent) {
        if (!operator.isEmpty() && (character.isEmpty() || !isAdjacent || operator.length() == OPERATOR_LENGTH_MAX)) {
            note(Use.OPERATOR, operator, OPERATORS);
            while (operator.endsWith("+") || operator.endsWith("-")) {
                note(Use.OPERATOR, operator.substring(operator.length() - 1), OPERATORS);
                operator = operator.substring(0, operator.length() - 1);
            }
            note(Use.OPERATOR, operator, OPERATORS);
            operator = "";
        }
        operator += character;
    }

    private void followName(Token before, Token token, String value) {
        boolean isConversion = value.equals("'") || (value.equals("(") && !isTable);
        if (isName(before) && !value.equals(".") && (mayBeType || isConversion)) {
            note(Use.TYPE, name, TYPES);
        }
        if (previous.equals("%")
                && value.equals("type")
                && !qualifier.isEmpty()) { // The type of a column of that table.
            note(Use.TYPE, qualifier, TYPES);
        }
        if (isName(token)) {
            note(Use.COLUMN, value, Map.of());
        }
        if (isName(token) && previous.equals(".")) {
            note(Use.FIELD, value, Map.of());
            qualifier = name;
            name = value;
        } else if (isName(token)) {
            note(Use.OPERATOR, value, OPERATORS);
            isInParameterTypes = value.equals("prepare") || (isInParameterTypes && !value.equals("as"));
            isTable = previous.equals("into") || previous.equals("copy");
            mayBeType =
                    isInParameterTypes || previous.equals(":") || (isName(before) && !BEFORE_VALUES.contains(previous));
            qualifier = "";
            name = value;
        }
        previous = value;
    }

    private static boolean isName(Token token) {
        return token == Token.WORD || token == Token.QUOTED_NAME;
    }

    private void note(Use use, String written, Map<String, List<String>> synonyms) {
        var reference = new Reference(use, written);
        if (wanted.contains(reference)) {
            found.add(reference);
        }
        synonyms.getOrDefault(written, List.of()).forEach(synonym -> note(use, synonym, Map.of()));
    }
}
