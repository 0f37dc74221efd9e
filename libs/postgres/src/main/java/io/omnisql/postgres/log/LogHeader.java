package io.omnisql.postgres.log;

import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What PostgreSQL prints before each part of a message: the value of every escape of log_line_prefix, each on a line of its own.
 *
 * <p>A client cannot imitate it. PostgreSQL puts a tab after each line break of a message. It does not in the names of roles and databases,
 * but these have a fixed width, and are too short.
 */
public final class LogHeader {
    /** No value can make a header longer. */
    static final int CHARS_MAX = 6_000;

    static final String START = "\n@@";

    /** The last line, with the process id as its group. With a few more words it is longer than a name. */
    static final String END = "\np( {39}[ \\d]{8}\\d)\n";

    private static final String ESCAPES = "udabcehilmnrstvxLPQ";
    private static final String NAMES = "ud";

    /** The value of log_line_prefix. */
    public static final String PREFIX = lines(escape -> (isName(escape) ? "%-63" : "%") + (char) escape) + "\np%48p\n";

    /** The pattern of all that precedes {@link #END}. */
    static final String BEFORE_END = lines(escape -> isName(escape) ? "((?s:.{63}))" : "([^\n]{0,300}+)");

    /** A label must follow. Otherwise the last line break may begin the header of another process. */
    static final Pattern PATTERN = Pattern.compile(BEFORE_END + END + "(?=[A-Z])");

    /** For text that has no header. All values are empty. */
    static final LogHeader NONE = new LogHeader(Collections.nCopies(ESCAPES.length() + 1, ""));

    private final List<String> values;

    private LogHeader(List<String> values) {
        this.values = values;
    }

    static LogHeader of(MatchResult match) {
        return new LogHeader(IntStream.rangeClosed(1, match.groupCount())
                .mapToObj(group -> match.group(group).strip())
                .toList());
    }

    private static boolean isName(int escape) {
        return NAMES.indexOf(escape) >= 0;
    }

    private static String lines(IntFunction<String> value) {
        return ESCAPES.chars()
                .mapToObj(escape -> "\n" + (char) escape + value.apply(escape))
                .collect(Collectors.joining("", START, ""));
    }

    /** What PostgreSQL prints for this escape; empty if it is unknown. */
    String value(char escape) {
        int index = escape == 'p' ? ESCAPES.length() : ESCAPES.indexOf(escape);
        return index < 0 ? "" : values.get(index);
    }

    /** The same with a client's address in place of the Unix socket. */
    LogHeader from(String address) {
        return new LogHeader(IntStream.range(0, values.size())
                .mapToObj(i -> i == ESCAPES.indexOf('h') || i == ESCAPES.indexOf('r') ? address : values.get(i))
                .toList());
    }

    /** The type of the process, such as "client backend". */
    public String process() {
        return value('b');
    }

    /** The SQLSTATE of the message. */
    public String state() {
        return value('e');
    }

    String processId() {
        return value('p');
    }

    String role() {
        return value('u');
    }

    /** Whether the process runs a client's statements. */
    boolean isOfClient() {
        return process().equals("client backend") || process().equals("parallel worker");
    }

    /** Whether the process has a connection. */
    boolean isOfSession() {
        return !value('h').isEmpty();
    }
}
