package io.omnisql.cli.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.omnisql.cli.output.Table;
import org.jspecify.annotations.Nullable;

/** The state of the backups, for people. */
public final class BackupList {
    private BackupList() {}

    /** The text for an answer of the admin API's call {@code backups}. */
    public static String text(JsonNode status) {
        if (!status.path("enabled").asBoolean()) {
            return "Backups are off. Set omnisql.backup.location on all nodes.";
        }
        var table = new Table("ID", "NAME", "FINISHED", "DATABASE", "STORED", "VERIFICATION");
        for (JsonNode backup : status.path("backups")) {
            table.add(
                    backup.path("id").asText(),
                    backup.path("name").textValue(),
                    backup.path("finishedAt").asText(),
                    Table.size(backup.path("databaseBytes").asLong()),
                    Table.size(backup.path("storedBytes").asLong()),
                    verification(backup.path("verification")));
        }
        var text = new StringBuilder("%s\n\nArchive %s in %s"
                .formatted(
                        table,
                        status.path("archive").asText("-"),
                        status.path("location").asText()));
        for (JsonNode period : status.path("periods")) {
            text.append("\nRestorable from %s until %s"
                    .formatted(
                            period.path("from").asText(), period.path("until").asText()));
        }
        for (JsonNode point : status.path("restorePoints")) {
            text.append("\nRestore point %s at %s"
                    .formatted(
                            point.path("name").asText(), point.path("createdAt").asText()));
        }
        if (status.has("problem")) {
            text.append("\nProblem: ").append(status.at("/problem/message").asText());
        }
        return text.toString();
    }

    private static @Nullable String verification(JsonNode result) {
        if (!result.has("ok")) {
            return null;
        }
        return (result.path("ok").asBoolean() ? "passed " : "failed ")
                + result.path("at").asText();
    }
}
