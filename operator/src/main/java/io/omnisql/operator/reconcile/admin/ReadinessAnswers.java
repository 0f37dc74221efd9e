package io.omnisql.operator.reconcile.admin;

import io.omnisql.admin.Promotion;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.StandbyProgress;
import io.omnisql.operator.plan.model.DiskSpace;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.NodeReadiness.Engine;
import io.omnisql.operator.plan.model.StandbyView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts the answer of a node's readiness check to the values of the plan. */
public final class ReadinessAnswers {
    private static final int PROBLEM_LENGTH_MAX = 700;

    private ReadinessAnswers() {}

    /** The answer as a value of the plan. */
    public static NodeReadiness of(Readiness answer) {
        Readiness.Disk disk = answer.disk();
        String problem = Objects.requireNonNullElse(answer.problem(), "").replaceAll("\\p{Cntrl}+", " ");
        return new NodeReadiness(
                engine(answer, problem),
                problem.isEmpty() ? null : shortened(problem),
                takesWrites(answer),
                disk == null ? null : new DiskSpace(disk.sizeBytes(), disk.freeBytes()),
                standby(answer.standby()),
                answer.waitsForLeader(),
                answer.warnings().stream()
                        .map(warning -> shortened(warning.message()))
                        .toList(),
                answer.isOverloaded(),
                answer.recentElections(),
                answer.warnings().stream().anyMatch(warning -> warning.kind().equals("minor_version")));
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), PROBLEM_LENGTH_MAX));
    }

    /** A node of the old engine reports no activity: each of its servers executes the writes. */
    private static boolean takesWrites(Readiness answer) {
        return answer.isPostgresReady()
                && (answer.activity() == null || answer.activity().equals("primary"));
    }

    /** Old and new releases have the same version number, but only a running node of the new engine reports its activity. */
    private static Engine engine(Readiness answer, String problem) {
        if (problem.startsWith("Upgrade refused:")) {
            return Engine.REFUSED;
        }
        if (problem.startsWith("Upgrade:")) {
            return Engine.MIGRATING;
        }
        if (answer.activity() != null) {
            return Engine.CURRENT;
        }
        return answer.postgres() != null ? Engine.OLD : Engine.UNKNOWN;
    }

    private static @Nullable StandbyView standby(@Nullable StandbyProgress progress) {
        return progress == null
                ? null
                : new StandbyView(
                        progress.promotion() != Promotion.NONE,
                        progress.promotion() == Promotion.FORCED,
                        progress.lagText());
    }
}
