package io.omnisql.postgres.log;

import io.omnisql.postgres.log.LogMessage.Part;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The format {@code jsonlog}: one object for each message, with PostgreSQL's keys. Bytes that are not UTF-8 are replaced. */
public final class JsonFormat implements LogFormat {
    private static final Set<String> ABSENT = Set.of("", "[unknown]");
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,19}");
    private static final Pattern POSITION = Pattern.compile(" at character (\\d{1,9})\\z");
    private static final Pattern LOCATION = Pattern.compile("(?:(\\w+), )?(\\S+):(\\d{1,9})");

    @Override
    public byte[] lines(LogMessage message) {
        LogHeader header = message.header();
        var json = new JsonObject();
        put(json, "timestamp", header.value('m'));
        put(json, "user", header.role());
        put(json, "dbname", header.value('d'));
        putNumber(json, "pid", header.processId());
        put(json, "remote_host", header.value('h'));
        put(json, "session_id", header.value('c'));
        putNumber(json, "line_num", header.value('l'));
        put(json, "ps", header.value('i'));
        put(json, "session_start", header.value('s'));
        put(json, "vxid", header.value('v'));
        putNumber(json, "txid", header.value('x'));
        put(json, "error_severity", message.severity());
        put(json, "state_code", header.state().equals("00000") ? "" : header.state());
        message.parts().forEach(part -> putPart(json, part, message));
        put(json, "application_name", header.value('a'));
        put(json, "backend_type", header.process());
        putNumber(json, "leader_pid", header.value('P'));
        putNumber(json, "query_id", header.value('Q'));
        return (json.encode() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static void putPart(JsonObject json, Part part, LogMessage message) {
        switch (part.label()) {
            case "DETAIL" -> put(json, "detail", part.text());
            case "HINT" -> put(json, "hint", part.text());
            case "QUERY" -> put(json, "internal_query", part.text());
            case "CONTEXT" -> put(json, "context", part.text());
            case "BACKTRACE" -> put(json, "backtrace", part.text());
            case LogMessage.STATEMENT -> put(json, "statement", part.text());
            case LogMessage.LOCATION -> putLocation(json, part.text());
            default -> putMessage(json, part.text(), message);
        }
    }

    private static void putMessage(JsonObject json, String text, LogMessage message) {
        Matcher position = POSITION.matcher(text);
        boolean hasPosition = !message.severity().equals("LOG") && position.find();
        json.put("message", decoded(hasPosition ? text.substring(0, position.start()) : text));
        if (hasPosition) {
            putNumber(
                    json,
                    message.textOf("QUERY").isPresent() ? "internal_position" : "cursor_position",
                    position.group(1));
        }
    }

    private static void putLocation(JsonObject json, String text) {
        Matcher location = LOCATION.matcher(text);
        if (location.matches()) {
            put(json, "func_name", location.start(1) < 0 ? "" : location.group(1));
            put(json, "file_name", location.group(2));
            putNumber(json, "file_line_num", location.group(3));
        }
    }

    private static void put(JsonObject json, String key, String raw) {
        if (!ABSENT.contains(raw)) {
            json.put(key, decoded(raw));
        }
    }

    private static void putNumber(JsonObject json, String key, String digits) {
        if (NUMBER.matcher(digits).matches()) {
            json.put(key, new BigInteger(digits));
        }
    }

    private static String decoded(String raw) {
        return new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    @Override
    public String extension() {
        return ".json";
    }
}
