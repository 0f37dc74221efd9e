package io.omnisql.cli.report;

import io.omnisql.admin.backup.Report;
import io.omnisql.admin.backup.Summary;
import io.omnisql.cli.output.Table;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state of the backups, for people. */
public final class BackupList {
    private BackupList() {}

    /** The text for an answer of the admin API's call {@code backups}. */
    public static String text(Report report) {
        if (!report.enabled()) {
            return "Backups are off. Set omnisql.backup.location on all nodes.";
        }
        var table = new Table("ID", "NAME", "FINISHED", "DATABASE", "STORED", "VERIFICATION");
        for (Report.Backup backup : report.backups()) {
            table.add(
                    backup.id(),
                    backup.name(),
                    time(backup.finishedAt()),
                    Table.size(backup.databaseBytes()),
                    Table.size(backup.storedBytes()),
                    verification(backup));
        }
        String archive = Objects.requireNonNullElse(report.archive(), "-");
        var text = new StringBuilder("%s\n\nArchive %s in %s".formatted(table, archive, report.location()));
        for (Report.Period period : report.periods()) {
            text.append("\nRestorable from %s until %s".formatted(time(period.from()), time(period.until())));
        }
        for (Report.RestorePoint point : report.restorePoints()) {
            text.append("\nRestore point %s at %s".formatted(point.name(), time(point.createdAt())));
        }
        Summary.Problem problem = report.summary().problem();
        if (problem != null) {
            text.append("\nProblem: ").append(problem.message());
        }
        return text.toString();
    }

    private static @Nullable String verification(Report.Backup backup) {
        Report.Verification result = backup.verification();
        if (result == null) {
            return null;
        }
        return (result.ok() ? "passed " : "failed ") + time(result.at());
    }

    private static String time(@Nullable Instant time) {
        return time == null ? "" : time.toString();
    }
}
