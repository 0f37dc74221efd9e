package io.omnisql.operator.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.omnisql.operator.plan.DiskSpace;
import io.omnisql.operator.plan.NodeReadiness;
import io.omnisql.operator.plan.NodeReadiness.Engine;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Reads the JSON answer of a node's readiness check. */
final class ReadinessJson {
    private static final int PROBLEM_LENGTH_MAX = 700;

    private ReadinessJson() {}

    static NodeReadiness read(JsonNode answer) {
        var data = StreamSupport.stream(answer.path("checks").spliterator(), false)
                .filter(check -> check.path("name").asText().equals("node"))
                .findFirst()
                .orElseGet(MissingNode::getInstance)
                .path("data");
        String problem = data.path("problem").asText().replaceAll("\\p{Cntrl}+", " ");
        return new NodeReadiness(
                engine(data, problem),
                problem.isEmpty() ? null : problem.substring(0, Math.min(problem.length(), PROBLEM_LENGTH_MAX)),
                takesWrites(data),
                space(data));
    }

    private static @Nullable DiskSpace space(JsonNode data) {
        long size = data.path("diskSizeBytes").asLong();
        long free = data.path("diskFreeBytes").asLong(-1);
        return size > 0 && free >= 0 ? new DiskSpace(size, free) : null;
    }

    /** A node of the old engine reports no activity: each of its servers executes the writes. */
    private static boolean takesWrites(JsonNode data) {
        return data.path("postgres").asBoolean()
                && data.path("activity").asText("primary").equals("primary");
    }

    /** Old and new releases have the same version number, but only a running node of the new engine reports its activity. */
    private static Engine engine(JsonNode data, String problem) {
        if (problem.startsWith("Upgrade refused:")) {
            return Engine.REFUSED;
        }
        if (problem.startsWith("Upgrade:")) {
            return Engine.MIGRATING;
        }
        if (data.has("activity")) {
            return Engine.CURRENT;
        }
        return data.has("postgres") ? Engine.OLD : Engine.UNKNOWN;
    }
}
