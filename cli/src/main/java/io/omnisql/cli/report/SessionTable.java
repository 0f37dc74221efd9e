package io.omnisql.cli.report;

import io.omnisql.cli.output.Table;
import java.time.Instant;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The answer of the admin API's call {@code sessions}, for people. */
public final class SessionTable {
    private static final int STATEMENT_CHARACTERS_MAX = 80;

    private SessionTable() {}

    /** The answer with only its pinned sessions. */
    public static JsonNode pinned(JsonNode list) {
        ObjectNode pinned = list.asObject().deepCopy();
        pinned.withArrayProperty("sessions").removeIf(session -> !session.hasNonNull("pinReason"));
        return pinned;
    }

    /** A row for each session, and a line for each node that is missing. */
    public static String text(JsonNode list, Instant now) {
        var table = new Table(
                "NODE", "PID", "ROLE", "DATABASE", "APPLICATION", "CLIENT", "STATE", "SINCE", "PINNED", "STATEMENT");
        for (JsonNode session : list.path("sessions")) {
            JsonNode since =
                    session.path(session.hasNonNull("statementMillis") ? "statementMillis" : "connectedMillis");
            table.add(
                    session.path("node").asString(),
                    backend(session),
                    session.path("role").asString(),
                    session.path("database").asString(),
                    line(session.path("application")),
                    session.path("clientAddress").stringValue(null),
                    session.path("state").asString(),
                    Math.max(0, now.toEpochMilli() - since.asLong()) / 1_000 + " s",
                    pin(session),
                    line(session.path("statement")));
        }
        return (list.path("sessions").isEmpty() ? "No sessions." : table.toString())
                + list.path("gaps")
                        .valueStream()
                        .map(gap -> "\nThe sessions of a node are missing: node=%s reason=%s"
                                .formatted(
                                        gap.path("node").asString(),
                                        gap.path("reason").asString()))
                        .collect(Collectors.joining());
    }

    private static @Nullable String backend(JsonNode session) {
        if (session.hasNonNull("primaryPid")) {
            return session.path("primaryPid").asString();
        }
        return session.hasNonNull("standbyPid") ? session.path("standbyPid").asString() + " (standby)" : null;
    }

    private static @Nullable String pin(JsonNode session) {
        String reason = session.path("pinReason").stringValue(null);
        String object = session.path("pinObject").stringValue(null);
        return object == null ? reason : reason + " in " + object;
    }

    private static @Nullable String line(JsonNode text) {
        String line = text.asString("").strip().replaceAll("\\s+", " ");
        if (line.codePointCount(0, line.length()) > STATEMENT_CHARACTERS_MAX) {
            return line.substring(0, line.offsetByCodePoints(0, STATEMENT_CHARACTERS_MAX - 3)) + "...";
        }
        return line.isEmpty() ? null : line;
    }
}
