package io.omnisql.postgres.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes and reads text in the form that PostgreSQL writes to the node's pipe. */
public final class TestLog {
    private static final Pattern ESCAPE = Pattern.compile("%(-?\\d*)(\\w)");

    private TestLog() {}

    /** A part of a message of a client's backend. */
    public static String part(int processId, String label, String text) {
        return part(processId, "client backend", label, text);
    }

    /** A part of a message of a process of this type. */
    public static String part(int processId, String process, String label, String text) {
        var values = Map.of("p", Integer.toString(processId), "b", process, "e", "01000", "u", "shop");
        String header = ESCAPE.matcher(LogHeader.PREFIX)
                .replaceAll(
                        escape -> ("%" + escape.group(1) + "s").formatted(values.getOrDefault(escape.group(2), "")));
        return header + label + ":  " + text.replace("\n", "\n\t") + "\n";
    }

    /** The messages in these consecutive reads of the pipe. */
    static List<LogMessage> parsed(String... reads) {
        var messages = new ArrayList<LogMessage>();
        var parser = new LogParser(64 << 10, messages::add);
        parser.restart();
        List.of(reads).forEach(parser::read);
        return messages;
    }
}
