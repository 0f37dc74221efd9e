package io.omnisql.operator.plan.volume;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The condition VolumesReady. Its messages have no measured values, so that the status is rarely written. */
public record VolumeStatus(VolumePlan plan, StatusContext context) {
    /** Reason while an expansion is in progress. It needs no action. */
    public static final String RESIZING = "Resizing";

    /** The alert OmniSqlDiskSpaceLow has this limit too. */
    private static final int USED_PERCENT_MAX = 85;

    /** The condition. {@code refusal} is null unless Kubernetes has just refused an expansion. */
    public Condition condition(@Nullable String refusal) {
        if (plan.volumes().isEmpty()) {
            return dated(Condition.UNKNOWN, "NoVolumes", "no volume is bound yet");
        }
        if (refusal != null) {
            return dated(
                    Condition.FALSE, "ExpansionRefused", refusal + ". Allow the expansion, or set spec.storage back");
        }
        String wanted = VolumePlan.quantity(plan.wantedBytes());
        return failed().or(() -> problem(
                        VolumeView::isFull, "DiskFull", "is full, so its node is not ready. Raise spec.storage.size"))
                .or(() -> problem(
                        volume -> volume.capacityBytes() < plan.wantedBytes(),
                        RESIZING,
                        "has not grown to %s yet".formatted(wanted)))
                .or(this::atLimit)
                .or(() -> problem(
                        volume -> volume.isUsedTo(USED_PERCENT_MAX),
                        "DiskSpaceLow",
                        "is at least %d%% full. Raise spec.storage.size".formatted(USED_PERCENT_MAX)))
                .orElseGet(() -> dated(
                        Condition.TRUE,
                        "VolumesReady",
                        "the members' volumes have " + VolumePlan.quantity(plan.templateBytes())));
    }

    private Optional<Condition> failed() {
        return plan.volumes().stream()
                .filter(volume -> volume.failure() != null)
                .findFirst()
                .map(volume -> dated(
                        Condition.FALSE,
                        "ExpansionFailed",
                        "the provider cannot expand the volume %s: %s".formatted(volume.name(), volume.failure())));
    }

    private Optional<Condition> atLimit() {
        return Optional.ofNullable(plan.growth())
                .flatMap(growth -> problem(
                        volume -> volume.capacityBytes() >= growth.limitBytes()
                                && volume.isUsedTo(growth.thresholdPercent()),
                        "GrowthLimitReached",
                        "is at least %d%% full, and may not grow. Raise spec.storage.autoGrow.limit"
                                .formatted(growth.thresholdPercent())));
    }

    private Optional<Condition> problem(Predicate<VolumeView> affected, String reason, String what) {
        return plan.volumes().stream()
                .filter(affected)
                .findFirst()
                .map(volume -> dated(Condition.FALSE, reason, "the volume %s %s".formatted(volume.name(), what)));
    }

    private Condition dated(String status, String reason, String message) {
        return Conditions.dated(context, Condition.VOLUMES_READY, status, reason, message);
    }
}
