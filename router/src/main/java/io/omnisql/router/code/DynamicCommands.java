package io.omnisql.router.code;

import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.router.statement.Tokens;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Tells whether PL/pgSQL code may execute a caller's string as a whole command. Most dynamic SQL only fills in names, as in
 * {@code EXECUTE format('INSERT INTO %I …')}. For such code, a value like 'Grant Smith' is no command.
 */
final class DynamicCommands {
    /** A string that begins with a command, other than one which runs a further command. */
    private static final Pattern COMMAND = Pattern.compile("(?i)(e?'|\\$\\w*+\\$)\\s*+(?!do\\b|explain\\b)[a-z]++\\s");

    private static final Pattern SEMICOLON_BEFORE_ARGUMENT = Pattern.compile(";(?:\\s|\\\\[nrt])*+%");
    private static final Pattern SEMICOLON_AT_END = Pattern.compile(";(?:\\s|\\\\[nrt])*+('|\\$\\w*+\\$)$");

    private final Tokens code;
    private final int lastConcatenation;

    /** The local variables that begin as NULL or with an assignment. Any other name may have a value of the caller. */
    private final Set<String> declared = new HashSet<>();

    /** For each variable, whether all its assignments name their command. */
    private final Map<String, Boolean> variables = new HashMap<>();

    private DynamicCommands(Tokens code) {
        this.code = code;
        this.lastConcatenation =
                positions().filter(at -> code.hasAny(at, "|", "concat")).max().orElse(-1);
    }

    /** Whether the code itself names the command of each EXECUTE. */
    static boolean areConstant(byte[] text) {
        var commands = new DynamicCommands(Tokens.of(text));
        commands.positions().forEach(commands::noteVariable);
        return commands.positions().noneMatch(at -> commands.executesUnknown(at) || commands.opensCommand(at));
    }

    private IntStream positions() {
        return IntStream.range(0, code.size());
    }

    /** A comparison counts as an assignment. Appending to a variable leaves its command as it is. */
    private void noteVariable(int at) {
        if (code.hasAny(at, "text", "varchar")
                && !code.has(at - 1, ":")
                && !code.hasAny(at + 1, "default", "not", "(")) {
            declared.add(code.name(at - 1));
        } else if (code.hasAny(at, "into", "for", "foreach")) {
            variables.put(code.name(code.has(at + 1, "strict") ? at + 2 : at + 1), false);
        } else if (code.has(at, "=")) {
            int before = code.has(at - 1, ":") ? at - 2 : at - 1;
            String variable = code.name(code.hasAny(before, "text", "varchar") ? before - 1 : before);
            if (!variable.equals(code.name(at + 1))) {
                variables.merge(variable, namesCommand(at + 1), Boolean::logicalAnd);
            }
        }
    }

    private boolean executesUnknown(int at) {
        if (!code.has(at, "execute") || namesCommand(at + 1)) {
            return false;
        }
        String variable = code.name(at + 1);
        return variable.isEmpty() || !declared.contains(variable) || !variables.getOrDefault(variable, false);
    }

    private boolean namesCommand(int expression) {
        int first = code.has(expression, "format", "(") ? expression + 2 : expression;
        return code.kind(first) == Token.STRING
                && COMMAND.matcher(code.text(first)).lookingAt();
    }

    /** Whether this is a string after whose semicolon a computed text may follow. */
    private boolean opensCommand(int at) {
        return code.kind(at) == Token.STRING
                && (SEMICOLON_BEFORE_ARGUMENT.matcher(code.text(at)).find()
                        || (at < lastConcatenation
                                && SEMICOLON_AT_END.matcher(code.text(at)).find()));
    }
}
