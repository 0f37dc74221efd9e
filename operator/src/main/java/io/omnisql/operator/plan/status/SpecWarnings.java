package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.volume.VolumePlan;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** The condition SpecPlausible, about values that are probably mistakes. The schema must accept them, because stored resources have them. */
public final class SpecWarnings {
    /** The node's log, and the free space without which a node makes no snapshot. */
    private static final long RESERVED_BYTES = (1024L + 192 + 256) << 20;

    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");
    private static final Pattern SIZE = Pattern.compile("([0-9]+(?:[.][0-9]+)?) *([kMGT]?B)?");

    private SpecWarnings() {}

    /** The status with the most important warning, if there is one. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus status, OmniSqlClusterSpec spec, VolumePlan volumes, StatusContext context) {
        var backup = spec.backup();
        if (backup != null && backup.retention().endsWith("m")) {
            return status.withCondition(warning(
                    context,
                    "RetentionInMinutes",
                    "backup.retention %s means minutes, not months: older backups are deleted. Write days or hours, such as 90d"
                            .formatted(backup.retention())));
        }
        String wal = spec.postgresql().parameters().getOrDefault("max_wal_size", "512MB");
        var growth = volumes.growth();
        long largest = Math.max(volumes.templateBytes(), growth == null ? 0 : growth.limitBytes());
        return largest > RESERVED_BYTES + bytes(wal)
                ? status
                : status.withCondition(warning(
                        context,
                        "VolumesTooSmall",
                        "the node's log and max_wal_size %s can fill volumes of %s. Raise spec.storage.size"
                                .formatted(wal, VolumePlan.quantity(largest))));
    }

    private static long bytes(String walSize) {
        var size = SIZE.matcher(walSize);
        return size.matches()
                ? (long) Math.scalb(
                        Double.parseDouble(size.group(1)),
                        10 * UNITS.indexOf(Objects.requireNonNullElse(size.group(2), "MB")))
                : 0;
    }

    private static Condition warning(StatusContext context, String reason, String message) {
        return Conditions.dated(context, Condition.SPEC_PLAUSIBLE, Condition.FALSE, reason, message);
    }
}
