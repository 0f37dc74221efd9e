package io.omnisql.operator.reconcile.execute;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.dependent.ImportJob;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.status.ImportStatus;
import io.omnisql.operator.plan.status.Obstacle;
import io.omnisql.operator.reconcile.kubernetes.FailureReport;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import io.omnisql.operator.reconcile.observe.PodDiagnosis;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the Job of {@code spec.bootstrap.fromImport}. The condition Imported records its success, so it runs once even if it is deleted. */
public final class ImportRunner {
    private static final int CAUSE_LENGTH_MAX = 700;

    private final KubernetesClient client;
    private final Clock clock;

    public ImportRunner(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /**
     * Creates or replaces the Job if that is due.
     *
     * @param status the new status, without the import
     */
    public ImportStatus follow(DesiredState desired, BootstrapSpec.FromImport spec, OmniSqlClusterStatus status) {
        var cluster = desired.cluster();
        var wanted = ImportJob.desired(desired, spec);
        Job job = job(cluster).get();
        if (job == null) {
            return start(cluster, wanted, spec, status);
        }
        if (!Ownership.isOwn(job, cluster)) {
            return waiting("the Job %s belongs to something else. Delete it"
                    .formatted(job.getMetadata().getName()));
        }
        if (condition(job, "Complete").isPresent()) {
            return ImportStatus.DONE;
        }
        if (!Objects.equals(digest(job), digest(wanted)) && !cluster.getSpec().paused()) {
            remove(cluster);
            return waiting("the Job is replaced, because the spec has changed");
        }
        return progress(job);
    }

    /** Deletes the Job and its pods. An import that still runs is rolled back. */
    public void remove(OmniSqlCluster cluster) {
        Ownership.deleteOwn(client, job(cluster), cluster);
    }

    private Resource<Job> job(OmniSqlCluster cluster) {
        var names = Names.of(cluster);
        return client.batch().v1().jobs().inNamespace(names.namespace()).withName(names.importJob());
    }

    private static @Nullable String digest(Job job) {
        return job.getMetadata().getAnnotations().get(ImportJob.DIGEST);
    }

    /** The dump may need the roles, databases and extensions of the spec, so they come first. */
    private ImportStatus start(
            OmniSqlCluster cluster, Job job, BootstrapSpec.FromImport spec, OmniSqlClusterStatus status) {
        var unmet = Stream.of(
                        Condition.READY, Condition.ROLES_READY, Condition.SCHEMAS_READY, Condition.DATABASES_READY)
                .filter(type -> status.condition(type).isPresent() && !status.holds(type))
                .findFirst();
        if (cluster.getSpec().paused() || unmet.isPresent()) {
            return waiting(unmet.filter(type -> !type.equals(Condition.READY))
                    .map(type -> "the import begins when the condition %s is True".formatted(type))
                    .orElse("the import begins when all members are ready and the cluster is not paused"));
        }
        var source = client.secrets()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(spec.sourceSecretName())
                .get();
        var lack = SecretText.lack(spec.sourceSecretName(), source, List.of(List.of(ImportJob.SOURCE)));
        if (lack.isPresent()) {
            return waiting(lack.get());
        }
        try {
            return progress(client.resource(job).create());
        } catch (KubernetesClientException failure) {
            return waiting(FailureReport.lasting(failure).message());
        }
    }

    private static ImportStatus waiting(String why) {
        return new ImportStatus(ImportStatus.Phase.AwaitingImport, why);
    }

    private ImportStatus progress(Job job) {
        String name = job.getMetadata().getName();
        List<Pod> pods = client.pods()
                .inNamespace(job.getMetadata().getNamespace())
                .withLabel(
                        "batch.kubernetes.io/controller-uid", job.getMetadata().getUid())
                .list()
                .getItems();
        var failed = condition(job, "Failed");
        if (failed.isPresent()) {
            String cause = lastFailure(pods)
                    .filter(line -> !"DeadlineExceeded".equals(failed.get().getReason()))
                    .orElseGet(() -> PodDiagnosis.shortened(failed.get().getMessage()));
            return new ImportStatus(
                    ImportStatus.Phase.ImportFailed, "%s. To try again: kubectl delete job %s".formatted(cause, name));
        }
        String message = pods.stream()
                .filter(pod -> "Pending".equals(pod.getStatus().getPhase()))
                .flatMap(pod -> PodDiagnosis.of(pod, clock.instant()).stream())
                .findFirst()
                .map(Obstacle::message)
                .or(() -> lastFailure(pods)
                        .map(cause -> "the Job %s tries again after a failure: %s".formatted(name, cause)))
                .orElse("the Job %s copies the database".formatted(name));
        return new ImportStatus(ImportStatus.Phase.Importing, message);
    }

    private static Optional<JobCondition> condition(Job job, String type) {
        return Stream.ofNullable(job.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(condition -> condition.getType().equals(type)
                        && condition.getStatus().equals(Condition.TRUE))
                .findFirst();
    }

    /** The last line of output of the last attempt that failed, which states the cause. */
    private static Optional<String> lastFailure(List<Pod> pods) {
        return pods.stream()
                .sorted(Comparator.comparing(pod -> pod.getMetadata().getCreationTimestamp()))
                .flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                .flatMap(container -> Stream.ofNullable(container.getState()))
                .flatMap(state -> Stream.ofNullable(state.getTerminated()))
                .filter(end -> end.getExitCode() != 0)
                .map(ImportRunner::cause)
                .reduce((earlier, later) -> later);
    }

    private static String cause(ContainerStateTerminated end) {
        String output = Objects.requireNonNullElse(end.getMessage(), "").strip();
        if (output.isEmpty() || "OOMKilled".equals(end.getReason())) {
            return "the import ended with exit code %d (%s)".formatted(end.getExitCode(), end.getReason());
        }
        String line = output.substring(output.lastIndexOf('\n') + 1)
                .replaceAll("\\p{Cntrl}+", " ")
                .replaceFirst("[.]$", "");
        return line.substring(0, Math.min(line.length(), CAUSE_LENGTH_MAX));
    }
}
