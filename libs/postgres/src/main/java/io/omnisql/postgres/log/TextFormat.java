package io.omnisql.postgres.log;

import io.omnisql.postgres.log.LogMessage.Part;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The format {@code stderr}, with the administrator's log_line_prefix. PostgreSQL has computed the values of its escapes. */
public final class TextFormat implements LogFormat {
    private static final int PREFIX_BYTES_MAX = 3_500;
    private static final int ESCAPE_BYTES = 128;
    private static final Pattern ESCAPE = Pattern.compile("(?s)%(-?)(\\d*)(.?)");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final String prefix;

    /** The prefix must be {@link #isShort short}. */
    public TextFormat(String prefix) {
        this.prefix = new String(prefix.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Whether this log_line_prefix, with its padding, leaves lines of a bounded length. */
    public static boolean isShort(String prefix) {
        double escapeBytes = ESCAPE.matcher(prefix)
                .results()
                .mapToDouble(escape -> Math.max(ESCAPE_BYTES, Double.parseDouble("0" + escape.group(2))))
                .sum();
        return prefix.getBytes(StandardCharsets.UTF_8).length + escapeBytes <= PREFIX_BYTES_MAX;
    }

    @Override
    public byte[] lines(LogMessage message) {
        boolean isVerbose = message.textOf(LogMessage.LOCATION).isPresent();
        var lines = new StringBuilder();
        for (Part part : message.parts()) {
            if (part.label().isEmpty()) {
                lines.append(part.text());
            } else {
                lines.append(prefixOf(part.header()))
                        .append(part.label())
                        .append(":  ")
                        .append(isVerbose && part.isMain() ? part.header().state() + ": " : "")
                        .append(part.text().replace("\n", "\n\t"));
            }
            lines.append('\n');
        }
        return lines.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private String prefixOf(LogHeader header) {
        var text = new StringBuilder();
        int end = 0;
        for (Matcher escape = ESCAPE.matcher(prefix); escape.find(); end = escape.end()) {
            text.append(prefix, end, escape.start());
            String name = escape.group(3);
            if (name.isEmpty() || (name.equals("q") && !header.isOfSession())) {
                return text.toString();
            }
            // The name of a role or database may contain a line break.
            String value = name.equals("%")
                    ? name
                    : CONTROL.matcher(header.value(name.charAt(0))).replaceAll("?");
            String padding = " ".repeat(Math.max(0, Integer.parseInt("0" + escape.group(2)) - value.length()));
            text.append(escape.group(1).isEmpty() ? padding + value : value + padding);
        }
        return text.append(prefix, end, prefix.length()).toString();
    }

    @Override
    public String extension() {
        return ".log";
    }
}
