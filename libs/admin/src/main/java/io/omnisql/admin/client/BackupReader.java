package io.omnisql.admin.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.omnisql.admin.backup.Job;
import io.omnisql.admin.backup.Report;
import io.omnisql.admin.backup.Summary;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the answers about backups. It ignores unknown fields; a missing value is null, empty, 0 or false. The methods throw
 * {@link IllegalArgumentException} for a malformed time.
 */
final class BackupReader {
    private BackupReader() {}

    static Summary summary(JsonNode answer) {
        JsonNode problem = answer.path("problem");
        JsonNode wal = answer.path("wal");
        return new Summary(
                answer.path("listed").asBoolean(),
                problem.isObject() ? new Summary.Problem(text(problem, "code"), text(problem, "message")) : null,
                time(answer, "lastBackupAt"),
                time(answer, "lastVerifiedAt"),
                time(wal, "archivedAt"),
                Duration.ofSeconds(wal.path("lagSeconds").asLong()));
    }

    static Report report(JsonNode answer) {
        return new Report(
                answer.path("enabled").asBoolean(),
                text(answer, "location"),
                answer.path("archive").textValue(),
                summary(answer),
                list(answer, "periods", BackupReader::period),
                list(answer, "backups", BackupReader::backup),
                list(answer, "restorePoints", BackupReader::restorePoint),
                list(answer, "jobs", BackupReader::job),
                answer);
    }

    static Job job(JsonNode answer) {
        return new Job(
                text(answer, "id"),
                text(answer, "kind"),
                text(answer, "state"),
                answer.path("phase").textValue(),
                time(answer, "startedAt"),
                time(answer, "finishedAt"),
                answer.path("doneBytes").asLong(),
                answer.path("totalBytes").asLong(),
                text(answer, "message"),
                answer);
    }

    private static Report.Period period(JsonNode period) {
        return new Report.Period(time(period, "from"), time(period, "until"));
    }

    private static Report.Backup backup(JsonNode backup) {
        JsonNode result = backup.path("verification");
        return new Report.Backup(
                text(backup, "id"),
                backup.path("name").textValue(),
                time(backup, "finishedAt"),
                backup.path("databaseBytes").asLong(),
                backup.path("storedBytes").asLong(),
                result.has("ok") ? new Report.Verification(result.path("ok").asBoolean(), time(result, "at")) : null);
    }

    private static Report.RestorePoint restorePoint(JsonNode point) {
        return new Report.RestorePoint(text(point, "name"), time(point, "createdAt"));
    }

    private static <T> List<T> list(JsonNode object, String field, Function<JsonNode, T> reader) {
        return object.path(field).valueStream().map(reader).toList();
    }

    private static String text(JsonNode object, String field) {
        return object.path(field).asText();
    }

    private static @Nullable Instant time(JsonNode object, String field) {
        try {
            return object.path(field).isTextual() ? Instant.parse(text(object, field)) : null;
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(field + " is not a time", e);
        }
    }
}
