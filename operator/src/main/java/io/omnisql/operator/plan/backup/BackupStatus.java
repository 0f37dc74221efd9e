package io.omnisql.operator.plan.backup;

import io.omnisql.operator.api.BackupSpec;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The conditions about backups. They do not affect Ready, because a failing store never blocks writes. */
public final class BackupStatus {
    /** Reason of a condition before the first backup or verification. It needs no action. */
    public static final String NOT_YET = "NotYet";

    /** The alert OmniSqlArchiveLag has this limit too. */
    private static final Duration LAG_MAX = Duration.ofSeconds(15);

    private static final Set<String> OF_BASE_BACKUPS = Set.of("backup_failed", "wal_gap");
    private static final Set<String> OF_VERIFICATIONS = Set.of("verification_failed");

    private final StatusContext context;

    private BackupStatus(StatusContext context) {
        this.context = context;
    }

    /** The status with the conditions and the last backup. What the leader does not know now keeps its previous value. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, BackupSpec spec, BackupReport report, StatusContext context) {
        var last = report instanceof BackupReport.Summary summary && summary.listed()
                ? times(summary)
                : context.previous().backup();
        var conditions = new BackupStatus(context);
        var result = status.withBackup(last)
                .withCondition(conditions.backedUp(report))
                .withCondition(conditions.archiving(report));
        var verified = conditions.verified(report);
        boolean verifies = spec.verificationSchedule() != null
                || (last != null && last.lastVerifiedAt() != null)
                || problem(report, OF_VERIFICATIONS::contains).isPresent();
        return verifies ? result.withCondition(verified) : result;
    }

    /** Null for an empty archive: the API server refuses a server-side apply that takes all fields from an object. */
    private static OmniSqlClusterStatus.@Nullable Backup times(BackupReport.Summary summary) {
        return summary.lastBackupAt() == null && summary.lastVerifiedAt() == null
                ? null
                : new OmniSqlClusterStatus.Backup(text(summary.lastBackupAt()), text(summary.lastVerifiedAt()));
    }

    private Condition backedUp(BackupReport report) {
        return last(Condition.BACKED_UP, "base backup", report, OF_BASE_BACKUPS, BackupReport.Summary::lastBackupAt);
    }

    private Condition verified(BackupReport report) {
        return last(
                Condition.BACKUP_VERIFIED,
                "verification",
                report,
                OF_VERIFICATIONS,
                BackupReport.Summary::lastVerifiedAt);
    }

    private Condition last(
            String type,
            String what,
            BackupReport report,
            Set<String> codes,
            Function<BackupReport.Summary, @Nullable Instant> time) {
        var problem = problem(report, codes::contains);
        if (problem.isPresent()) {
            return failed(type, problem.get());
        }
        if (!(report instanceof BackupReport.Summary summary)) {
            return unobserved(type, report);
        }
        if (!summary.listed()) {
            return unobserved(type, new BackupReport.Unknown("the leader has not read the archive yet"));
        }
        String at = text(time.apply(summary));
        return at == null
                ? Conditions.dated(context, type, Condition.FALSE, NOT_YET, "no %s has succeeded yet".formatted(what))
                : Conditions.dated(
                        context,
                        type,
                        Condition.TRUE,
                        "Succeeded",
                        "the last successful %s ended at %s".formatted(what, at));
    }

    private Condition archiving(BackupReport report) {
        String type = Condition.ARCHIVING;
        if (report instanceof BackupReport.SecretUnusable(String why)) {
            return Conditions.dated(context, type, Condition.FALSE, "SecretUnusable", why);
        }
        if (!(report instanceof BackupReport.Summary summary)) {
            return unobserved(type, report);
        }
        var problem = problem(report, code -> !OF_BASE_BACKUPS.contains(code) && !OF_VERIFICATIONS.contains(code));
        if (problem.isPresent()) {
            return failed(type, problem.get());
        }
        if (summary.lag().compareTo(LAG_MAX) > 0) {
            String message = "all decided WAL was last in the store at " + text(summary.archivedAt());
            return Conditions.dated(context, type, Condition.FALSE, "Lagging", message);
        }
        return summary.listed()
                ? Conditions.dated(
                        context,
                        type,
                        Condition.TRUE,
                        "InTime",
                        "the archive lags at most %d seconds".formatted(LAG_MAX.toSeconds()))
                : unobserved(type, new BackupReport.Unknown("the store has not answered the leader yet"));
    }

    private static Optional<BackupReport.Problem> problem(BackupReport report, Predicate<String> code) {
        return report instanceof BackupReport.Summary summary
                ? Optional.ofNullable(summary.problem()).filter(problem -> code.test(problem.code()))
                : Optional.empty();
    }

    /** The reason is the code in the style of Kubernetes: {@code store_denied} becomes {@code StoreDenied}. */
    private Condition failed(String type, BackupReport.Problem problem) {
        String reason = Stream.of(problem.code().split("_", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
                .collect(Collectors.joining());
        return Conditions.dated(context, type, Condition.FALSE, reason, problem.message());
    }

    private Condition unobserved(String type, BackupReport report) {
        String why =
                report instanceof BackupReport.Unknown(String cause) ? cause : "the condition Archiving has the cause";
        return Conditions.dated(context, type, Condition.UNKNOWN, "NotObserved", why);
    }

    static @Nullable String text(@Nullable Instant time) {
        return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
