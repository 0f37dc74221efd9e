package io.omnisql.cli.report;

import io.omnisql.cli.output.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The report of Insights, for people. */
public final class InsightsText {
    /** A report has this many statements for each order. */
    public static final int RANKS = 50;

    private static final int TEXT_CHARS_MAX = 80;

    /** What makes a statement costly. The names are those on the command line. */
    public enum Order {
        total,
        mean,
        calls
    }

    private InsightsText() {}

    /** The text for an answer of the admin API's call {@code insights}, with the first {@code limit} statements. */
    public static String of(JsonNode report, Order order, int limit) {
        String nodes =
                report.path("nodes").valueStream().map(InsightsText::node).collect(Collectors.joining(", "));
        JsonNode statements = report.path("statements");
        return String.join(
                "\n\n",
                withGaps(nodes.isEmpty() ? "No node has answered." : "Statistics of " + nodes, report),
                section("Costliest statements", statements, statements(statements, order, limit)),
                section("Indexes without a scan", report.path("indexes"), indexes(report.path("indexes"))),
                section("Tables that vacuum has not reached", report.path("tables"), tables(report.path("tables"))),
                section("What pins sessions", report.path("pins"), pins(report.path("pins"))));
    }

    private static String node(JsonNode node) {
        String since = time(node.path("statementsSince"));
        return "node " + node.path("id") + (since == null ? "" : " since " + since);
    }

    private static String section(String title, JsonNode section, Table table) {
        return withGaps(title + (section.path("entries").isEmpty() ? ": none found" : "\n" + table), section);
    }

    private static String withGaps(String text, JsonNode part) {
        List<String> lines = new ArrayList<>(List.of(text));
        part.path("gaps").forEach(gap -> lines.add("Note: " + gap.asString()));
        return String.join("\n", lines);
    }

    private static Table statements(JsonNode statements, Order order, int limit) {
        var table = new Table("ID", "SHARE", "TOTAL", "CALLS", "MEAN", "DATABASE", "ROLE", "STATEMENT");
        double all = statements.path("totalMillis").asDouble();
        statements
                .path("entries")
                .valueStream()
                .sorted(Comparator.comparingDouble(each -> -cost(each, order)))
                .limit(limit)
                .forEach(each -> table.add(
                        each.path("id").asString(),
                        Math.round(100 * cost(each, Order.total) / all) + " %",
                        duration(cost(each, Order.total)),
                        each.path("calls"),
                        duration(cost(each, Order.mean)),
                        each.path("database").asString(),
                        each.path("role").asString(),
                        shortened(each.path("text").asString())));
        return table;
    }

    private static double cost(JsonNode statement, Order order) {
        double millis = statement.path("totalMillis").asDouble();
        double calls = statement.path("calls").asDouble();
        return switch (order) {
            case total -> millis;
            case mean -> millis / calls;
            case calls -> calls;
        };
    }

    private static Table indexes(JsonNode indexes) {
        var table = new Table("DATABASE", "INDEX", "TABLE", "SIZE", "VERDICT");
        for (JsonNode index : indexes.path("entries")) {
            table.add(
                    index.path("database").asString(),
                    index.path("name").asString(),
                    index.path("table").asString(),
                    Table.size(index.path("bytes").asLong()),
                    index.path("unused").asBoolean() ? "unused" : "not certain");
        }
        return table;
    }

    private static Table tables(JsonNode tables) {
        var table = new Table("DATABASE", "TABLE", "DEAD ROWS", "LIVE ROWS", "XID AGE", "LAST VACUUM", "AUTOVACUUM");
        for (JsonNode each : tables.path("entries")) {
            table.add(
                    each.path("database").asString(),
                    each.path("name").asString(),
                    each.path("deadRows"),
                    each.path("liveRows"),
                    each.path("transactionIdAge") + (each.path("needsFreezing").asBoolean() ? " (needs freezing)" : ""),
                    time(each.path("vacuumedAt")),
                    each.path("autovacuum").asBoolean() ? "on" : "off");
        }
        return table;
    }

    private static Table pins(JsonNode pins) {
        var table = new Table("DATABASE", "CODE", "REASON", "SESSIONS");
        for (JsonNode pin : pins.path("entries")) {
            table.add(
                    pin.path("database").asString(),
                    pin.path("object").stringValue(null),
                    pin.path("reason").asString(),
                    pin.path("sessions"));
        }
        return table;
    }

    private static @Nullable String time(JsonNode millis) {
        return millis.isNumber()
                ? Instant.ofEpochMilli(millis.asLong())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString()
                : null;
    }

    private static String duration(double millis) {
        return millis < 1_000
                ? String.format(Locale.ROOT, "%.2f ms", millis)
                : String.format(Locale.ROOT, "%.1f s", millis / 1_000);
    }

    private static String shortened(String statement) {
        String line = statement.strip().replaceAll("\\s+", " ");
        return line.codePointCount(0, line.length()) <= TEXT_CHARS_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(0, TEXT_CHARS_MAX - 3)) + "...";
    }
}
