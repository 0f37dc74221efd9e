package io.omnisql.admin;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The answer of a node's readiness check. A value that the node does not send is null or false, except for {@code started}.
 *
 * @param ready all checks pass, so clients should be sent to the node
 * @param started false only if the node reports that it starts or belongs to no cluster
 * @param postgres whether PostgreSQL is ready; null until the node has started
 * @param activity what PostgreSQL does, such as {@code primary}; null until the node has started
 * @param waitsForLeader the member is unready only because it has no leader, and answers reads at level local
 * @param standby null unless the node is a standby cluster
 * @param json the whole answer, with the fields that this release does not know
 */
public record Readiness(
        boolean ready,
        boolean started,
        @Nullable String problem,
        @Nullable Boolean postgres,
        @Nullable String activity,
        boolean member,
        boolean reader,
        boolean draining,
        boolean caughtUp,
        boolean waitsForPeers,
        boolean waitsForLeader,
        boolean waitsForSnapshot,
        @Nullable Disk disk,
        @Nullable StandbyProgress standby,
        JsonNode json) {

    /** The path of the check on the management port. */
    public static final String PATH = "/q/health/ready";

    /** The file system of the node's data. Its size is positive. */
    public record Disk(long sizeBytes, long freeBytes) {}

    /** A condition that needs a person, although the node serves. */
    public record Warning(String kind, String message) {}

    /** Reads a node's answer. Other JSON counts as a node that is not ready. */
    public static Readiness of(JsonNode answer) {
        JsonNode data = nodeCheck(answer).path("data");
        return new Readiness(
                answer.path("status").asString("").equals("UP"),
                data.path("started").asBoolean(true),
                data.path("problem").stringValue(null),
                data.has("postgres") ? Boolean.valueOf(data.path("postgres").asBoolean(false)) : null,
                data.path("activity").stringValue(null),
                data.path("member").asBoolean(false),
                data.path("reader").asBoolean(false),
                data.path("draining").asBoolean(false),
                data.path("caughtUp").asBoolean(false),
                data.path("waitsForPeers").asBoolean(false),
                data.path("waitsForLeader").asBoolean(false),
                data.path("waitsForSnapshot").asBoolean(false),
                readDisk(data),
                readStandby(data),
                answer);
    }

    /** Whether the node reports that PostgreSQL is ready. */
    public boolean isPostgresReady() {
        return postgres != null && postgres;
    }

    /** Whether the node lacks processor time. */
    public boolean isOverloaded() {
        return nodeCheck(json).path("data").path("overloaded").asBoolean(false);
    }

    /** The elections and handovers that the node has seen in the last ten minutes. */
    public int recentElections() {
        return nodeCheck(json).path("data").path("recentElections").asInt(0);
    }

    /** The node's warnings. */
    public List<Warning> warnings() {
        return nodeCheck(json)
                .path("data")
                .path("warnings")
                .asString("")
                .lines()
                .map(line -> line.split(": ", 2))
                .map(parts -> new Warning(parts[0], parts[parts.length - 1]))
                .toList();
    }

    private static JsonNode nodeCheck(JsonNode answer) {
        for (JsonNode check : answer.path("checks")) {
            if (check.path("name").asString("").equals("node")) {
                return check;
            }
        }
        return MissingNode.getInstance();
    }

    private static @Nullable Disk readDisk(JsonNode data) {
        long size = data.path("diskSizeBytes").asLong(0);
        long free = data.path("diskFreeBytes").asLong(-1);
        return size > 0 && free >= 0 ? new Disk(size, free) : null;
    }

    private static @Nullable StandbyProgress readStandby(JsonNode data) {
        JsonNode lag = data.path("lagSeconds");
        return Stream.of(Promotion.values())
                .filter(promotion ->
                        promotion.name().equalsIgnoreCase(data.path("promotion").asString("")))
                .findFirst()
                .map(promotion -> new StandbyProgress(promotion, lag.isNumber() ? Long.valueOf(lag.asLong(0)) : null))
                .orElse(null);
    }
}
