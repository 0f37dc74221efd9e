package io.omnisql.cli.report;

import io.omnisql.cli.output.Table;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The groups, ranges and moves of a sharded database, for people. */
public final class ShardList {
    private ShardList() {}

    /** The text for an answer of the admin API's call {@code shards}. */
    public static String text(JsonNode shards) {
        return String.join("\n\n", groups(shards.path("groups")), ranges(shards), moves(shards.path("moves")));
    }

    private static String groups(JsonNode groups) {
        var table = new Table("GROUP", "STATE", "RANGES", "SIZE", "OLDEST PREPARED");
        for (JsonNode group : groups) {
            table.add(
                    group.path("group"),
                    group.path("state").asString(),
                    group.path("ranges"),
                    size(group),
                    amount(group.path("oldestPreparedSeconds"), "s"));
        }
        return table.toString();
    }

    private static String ranges(JsonNode shards) {
        JsonNode ranges = shards.path("ranges");
        if (ranges.isEmpty()) {
            return "No table is sharded.";
        }
        var table = new Table("TABLE", "FROM KEY", "BELOW KEY", "GROUP", "SIZE");
        for (JsonNode range : ranges) {
            table.add(
                    range.path("table").asString(),
                    key(range.path("lower")),
                    key(range.path("upper")),
                    range.path("group"),
                    size(range));
        }
        long all = shards.path("groups")
                .valueStream()
                .mapToLong(group -> group.path("ranges").asLong())
                .sum();
        return all > ranges.size()
                ? "%s\nThese are %d of %d ranges. The view omnisql.ranges has all.".formatted(table, ranges.size(), all)
                : table.toString();
    }

    private static String moves(JsonNode moves) {
        if (moves.isEmpty()) {
            return "No range has moved.";
        }
        var table =
                new Table("MOVE STARTED", "TABLES", "FROM KEY", "BELOW KEY", "GROUPS", "DURATION", "PAUSE", "STATE");
        for (JsonNode move : moves) {
            String targets =
                    move.path("toGroups").valueStream().map(JsonNode::asString).collect(Collectors.joining(", "));
            String error = move.path("error").stringValue(null);
            table.add(
                    move.path("startedAt").asString(),
                    move.path("tables").asString(),
                    key(move.path("lower")),
                    key(move.path("upper")),
                    move.path("fromGroup") + " -> " + targets,
                    amount(move.path("durationMillis"), "ms"),
                    amount(move.path("pauseMillis"), "ms"),
                    move.path("state").asString() + (error == null ? "" : ": " + error));
        }
        return table.toString();
    }

    /** The quotes tell an empty key, or a dash, from an open end. */
    private static @Nullable String key(JsonNode bound) {
        return bound.isString() ? "'" + bound.asString().replace("'", "''") + "'" : null;
    }

    private static @Nullable String size(JsonNode measured) {
        JsonNode bytes = measured.path("bytes");
        return bytes.isNumber() ? Table.size(bytes.asLong()) : null;
    }

    private static @Nullable String amount(JsonNode number, String unit) {
        return number.isNumber() ? number.asLong() + " " + unit : null;
    }
}
