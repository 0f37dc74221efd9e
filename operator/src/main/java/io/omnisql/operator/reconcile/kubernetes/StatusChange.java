package io.omnisql.operator.reconcile.kubernetes;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares a status with the previous one. */
public record StatusChange(OmniSqlClusterStatus before, OmniSqlClusterStatus after) {
    /** The condition, if it is True now and was not before; else null. */
    @Nullable
    Condition becameTrue(String type) {
        return became(type, Condition.TRUE);
    }

    /** The condition, if it is False now and had another status before; else null. */
    @Nullable
    Condition becameFalse(String type) {
        var now = became(type, Condition.FALSE);
        return now != null && find(before, type) != null ? now : null;
    }

    /** The condition, if it is False now and had another status or did not exist before; else null. */
    @Nullable
    Condition isNewlyFalse(String type) {
        return became(type, Condition.FALSE);
    }

    /** The condition, if it is False now and had another status or another reason before, or did not exist; else null. */
    @Nullable
    Condition isFalseForAnotherReason(String type) {
        var now = find(after, type);
        var then = find(before, type);
        boolean same = now != null
                && then != null
                && then.status().equals(now.status())
                && then.reason().equals(now.reason());
        return now == null || same || !now.status().equals(Condition.FALSE) ? null : now;
    }

    /** This time of the backups, if it is known now and was another one before. */
    Optional<String> newTime(Function<OmniSqlClusterStatus.Backup, @Nullable String> time) {
        var then = Optional.ofNullable(before.backup()).map(time);
        return Optional.ofNullable(after.backup()).map(time).filter(now -> !then.equals(Optional.of(now)));
    }

    private @Nullable Condition became(String type, String status) {
        var now = find(after, type);
        var then = find(before, type);
        boolean changed = now != null
                && now.status().equals(status)
                && (then == null || !then.status().equals(status));
        return changed ? now : null;
    }

    private static @Nullable Condition find(OmniSqlClusterStatus status, String type) {
        return status.conditionsOrNone().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst()
                .orElse(null);
    }
}
