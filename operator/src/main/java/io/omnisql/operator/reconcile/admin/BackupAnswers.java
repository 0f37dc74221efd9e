package io.omnisql.operator.reconcile.admin;

import io.omnisql.admin.backup.Job;
import io.omnisql.admin.backup.Summary;
import io.omnisql.operator.plan.backup.BackupJob;
import io.omnisql.operator.plan.backup.BackupReport;
import java.util.Optional;

/** Converts a node's answers about backups to the values of the plan, whose texts are single lines of limited length. */
final class BackupAnswers {
    private static final int WORD_LENGTH_MAX = 63;
    private static final int MESSAGE_LENGTH_MAX = 700;

    private BackupAnswers() {}

    /** Empty if the answer does not say how far the WAL is archived. */
    static Optional<BackupReport.Summary> summary(Summary answer) {
        Summary.Problem problem = answer.problem();
        return Optional.ofNullable(answer.archivedAt())
                .map(archivedAt -> new BackupReport.Summary(
                        answer.listed(),
                        problem == null ? null : problem(problem),
                        answer.lastBackupAt(),
                        answer.lastVerifiedAt(),
                        archivedAt,
                        answer.lag()));
    }

    static BackupJob job(Job answer) {
        return new BackupJob(
                line(answer.id(), WORD_LENGTH_MAX),
                answer.state(),
                answer.startedAt(),
                answer.finishedAt(),
                Math.clamp(100 * answer.doneBytes() / Math.max(1, answer.totalBytes()), 0, 100),
                line(answer.message(), MESSAGE_LENGTH_MAX));
    }

    private static BackupReport.Problem problem(Summary.Problem problem) {
        return new BackupReport.Problem(
                line(problem.code(), WORD_LENGTH_MAX), line(problem.message(), MESSAGE_LENGTH_MAX));
    }

    private static String line(String value, int lengthMax) {
        String text = value.replaceAll("\\p{Cntrl}+", " ");
        return text.substring(0, Math.min(text.length(), lengthMax));
    }
}
