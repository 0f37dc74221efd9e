package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.admin.RecoveryRefusal;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A failed reconciliation, for users.
 *
 * @param reason one word for programs
 * @param message what failed and what to do
 * @param passing the next attempt may succeed without any change, so a single failure is not worth a report
 */
public record FailureReport(String reason, String message, boolean passing) {
    /** Reason of the report about parameters that PostgreSQL refuses. */
    public static final String PARAMETERS_REFUSED = "ParametersRefused";

    private static final String FORBIDDEN = "Forbidden";
    private static final String INVALID = "Invalid";
    private static final String WEBHOOK_FAILED = "WebhookFailed";

    /** Only the message tells the status of a webhook from that of the API server itself. */
    private static final Pattern WEBHOOK = Pattern.compile("(failed calling|admission) webhook \"");

    private static final int UNPROCESSABLE = 422;
    private static final int CAUSES_MAX = 10;

    /** The report about this exception. */
    public static FailureReport of(Exception failure) {
        if (failure instanceof NodeRefusal) {
            // A node that starts refuses steps for a moment. The refusal of a recovery ends the order.
            return new FailureReport("NodeRefused", text(failure), !(failure instanceof RecoveryRefusal));
        }
        if (failure instanceof OutdatedDefinition) {
            return new FailureReport(OutdatedDefinition.REASON, text(failure), false);
        }
        if (failure instanceof RetainedVolumes) {
            return new FailureReport(RetainedVolumes.REASON, text(failure), false);
        }
        return Stream.iterate((Throwable) failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(KubernetesClientException.class::isInstance)
                .map(KubernetesClientException.class::cast)
                .findFirst()
                .map(FailureReport::of)
                .orElseGet(() -> new FailureReport(
                        "Failed",
                        "the operator failed, probably because of a defect: %s. Its log has the details"
                                .formatted(text(failure)),
                        false));
    }

    /** The report about a refusal that a repetition would get too. Throws any other failure again. */
    public static FailureReport lasting(KubernetesClientException failure) {
        var report = of(failure);
        if (report.passing()) {
            throw failure;
        }
        return report;
    }

    /** The refusal of Kubernetes or PostgreSQL that this cluster reports for its current spec. */
    public static Optional<FailureReport> refusalIn(OmniSqlCluster cluster) {
        var metadata = cluster.getMetadata();
        return Optional.ofNullable(cluster.getStatus())
                .flatMap(status -> status.condition(Condition.RECONCILED))
                .filter(found -> found.observedGeneration() == metadata.getGeneration())
                .filter(found -> Set.of(FORBIDDEN, INVALID, WEBHOOK_FAILED, PARAMETERS_REFUSED)
                        .contains(found.reason()))
                .map(found -> new FailureReport(found.reason(), metadata.getName() + ": " + found.message(), false));
    }

    private static FailureReport of(KubernetesClientException failure) {
        String said =
                Optional.ofNullable(failure.getStatus()).map(Status::getMessage).orElseGet(() -> text(failure));
        var report = ofStatus(failure.getCode(), said);
        return report.passing() && WEBHOOK.matcher(said).find()
                ? new FailureReport(WEBHOOK_FAILED, "an admission webhook stops a step: " + said, false)
                : report;
    }

    private static FailureReport ofStatus(int code, String said) {
        return switch (code) {
            case HttpURLConnection.HTTP_FORBIDDEN ->
                new FailureReport(
                        FORBIDDEN,
                        "Kubernetes does not allow a step: " + said
                                + (said.contains(" in API group ")
                                        ? ". Install the manifests or the chart of the operator's release"
                                        : ""),
                        false);
            case HttpURLConnection.HTTP_BAD_REQUEST, UNPROCESSABLE ->
                new FailureReport(INVALID, "Kubernetes refuses an object of the cluster: %s".formatted(said), false);
            case HttpURLConnection.HTTP_CONFLICT ->
                new FailureReport("Conflict", "another program changes the same objects: %s".formatted(said), true);
            default ->
                new FailureReport(
                        "ApiServerUnavailable",
                        "the Kubernetes API server does not answer as expected: %s. The operator tries again"
                                .formatted(said),
                        true);
        };
    }

    private static String text(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }
}
