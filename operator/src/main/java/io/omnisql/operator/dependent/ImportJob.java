package io.omnisql.operator.dependent;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.OmniSqlClusterSpec.Resources;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.SettingsText;
import io.omnisql.operator.dependent.network.NetworkRules;
import io.omnisql.operator.dependent.node.NodeContainer;
import io.omnisql.operator.dependent.node.NodePod;
import io.omnisql.operator.dependent.node.PostgresContainer;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The Job that copies databases of another PostgreSQL into the cluster. It is an ordinary client, with the first role's password. */
public final class ImportJob {
    /** Key of the source's URI in the user's Secret. */
    public static final String SOURCE = "uri";

    /** Annotation with a digest of the import's spec. A Job cannot be changed, so one with another digest must be replaced. */
    public static final String DIGEST = "omnisql.io/import";

    private static final String NAME = "import";
    private static final String FOLDER = "/etc/omnisql-secrets/";
    private static final String AUTHORITY = "authority";
    private static final String CLIENT = "client";
    private static final int RETRIES_MAX = 5;

    /** The exit code of omnisql-import when another attempt cannot help. */
    private static final int REFUSED = 2;

    private ImportJob() {}

    /** The Job for this import. */
    public static Job desired(DesiredState desired, BootstrapSpec.FromImport wanted) {
        return new JobBuilder()
                .withMetadata(desired.owned(desired.names().importJob()))
                .editMetadata()
                .withLabels(desired.names().importLabels())
                .addToAnnotations(DIGEST, SettingsText.digest(Map.of(desired.postgresImage(), identity(wanted))))
                .endMetadata()
                .withNewSpec()
                .withBackoffLimit(RETRIES_MAX)
                .withActiveDeadlineSeconds(wanted.deadlineSeconds())
                .withNewPodFailurePolicy()
                .addNewRule()
                .withAction("FailJob")
                .withNewOnExitCodes()
                .withContainerName(NAME)
                .withOperator("In")
                .withValues(REFUSED)
                .endOnExitCodes()
                .endRule()
                .endPodFailurePolicy()
                .withNewTemplate()
                .withMetadata(Metadata.ofPod(
                        desired.names().importLabels(), desired.spec().podMetadata()))
                .withSpec(NodePod.unprivileged(desired)
                        .withRestartPolicy("Never")
                        .withContainers(container(desired, wanted))
                        .withVolumes(secrets(desired, wanted))
                        .addNewVolume()
                        .withName("tmp")
                        .withNewEmptyDir()
                        .endEmptyDir()
                        .endVolume()
                        .build())
                .endTemplate()
                .endSpec()
                .build();
    }

    private static String identity(BootstrapSpec.FromImport wanted) {
        return "FromImport[sourceSecretName=%s, database=%s, clientCertificateSecretName=%s, deadlineSeconds=%s]%s"
                .formatted(
                        wanted.sourceSecretName(),
                        wanted.database(),
                        wanted.clientCertificateSecretName(),
                        wanted.deadlineSeconds(),
                        String.join("\n", arguments(wanted)));
    }

    /** An older image refuses arguments, whereas it would ignore variables. */
    private static List<String> arguments(BootstrapSpec.FromImport wanted) {
        List<String> arguments = new ArrayList<>();
        for (String name : Objects.requireNonNullElse(wanted.databases(), List.<String>of())) {
            // Kubernetes would replace $(NAME) by a variable, such as the password.
            arguments.add(name.equals("*") ? "--all-databases" : "--database=" + name.replace("$", "$$"));
        }
        // The spec can name an image of 0.2.0, whose script would drop owners and privileges without these.
        arguments.addAll(List.of("--roles", "--require-equal-counts"));
        if (Boolean.TRUE.equals(wanted.allowOtherCollation())) {
            arguments.add("--allow-other-collation");
        }
        return arguments;
    }

    private static Container container(DesiredState desired, BootstrapSpec.FromImport wanted) {
        return PostgresContainer.ofImage(desired, NAME)
                .withCommand("/usr/local/bin/omnisql-import")
                .withArgs(arguments(wanted))
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .withEnv(environment(desired, wanted))
                .withResources(PostgresContainer.resources(new Resources.Container("100m", "512Mi")))
                .withVolumeMounts(secrets(desired, wanted).stream()
                        .map(volume -> PostgresContainer.readOnly(volume.getName(), FOLDER + volume.getName()))
                        .toList())
                .addToVolumeMounts(PostgresContainer.mount("tmp", "/tmp"))
                .build();
    }

    private static List<EnvVar> environment(DesiredState desired, BootstrapSpec.FromImport wanted) {
        var names = desired.names();
        var environment = new ArrayList<>(List.of(
                fromSecret("OMNISQL_IMPORT_SOURCE", wanted.sourceSecretName(), SOURCE),
                NodeContainer.env("PGHOST", names.host(names.cluster())),
                NodeContainer.env("PGPORT", Integer.toString(Ports.SQL)),
                NodeContainer.env("PGDATABASE", wanted.database()),
                NodeContainer.env("PGUSER", desired.spec().postgresql().owner()),
                fromSecret("PGPASSWORD", names.connection(), ConnectionSecret.PASSWORD),
                NodeContainer.env("PGSSLMODE", desired.encrypted() ? "verify-full" : "disable")));
        if (desired.encrypted()) {
            environment.add(
                    NodeContainer.env("PGSSLROOTCERT", FOLDER + AUTHORITY + "/" + CertificateSecret.AUTHORITIES));
        }
        if (wanted.clientCertificateSecretName() != null) {
            environment.add(NodeContainer.env("PGSSLCERT", FOLDER + CLIENT + "/" + CertificateSecret.CERTIFICATE));
            environment.add(NodeContainer.env("PGSSLKEY", FOLDER + CLIENT + "/" + CertificateSecret.KEY));
        }
        return environment;
    }

    private static EnvVar fromSecret(String name, String secret, String key) {
        return new EnvVarBuilder()
                .withName(name)
                .withNewValueFrom()
                .withNewSecretKeyRef(key, secret, false)
                .endValueFrom()
                .build();
    }

    private static List<Volume> secrets(DesiredState desired, BootstrapSpec.FromImport wanted) {
        var volumes = new ArrayList<>(List.of(NodePod.secret("source", wanted.sourceSecretName())));
        if (desired.encrypted()) {
            volumes.add(NodePod.secret(AUTHORITY, desired.names().connection(), CertificateSecret.AUTHORITIES));
        }
        String certificate = wanted.clientCertificateSecretName();
        if (certificate != null) {
            volumes.add(NodePod.secret(CLIENT, certificate, CertificateSecret.CERTIFICATE, CertificateSecret.KEY));
        }
        return volumes;
    }

    /** The NetworkPolicy that admits the Job, which may not be among the clients of the spec. */
    static Optional<NetworkPolicy> policy(DesiredState desired) {
        var pods = NetworkRules.pods(desired.names().importLabels());
        return desired.spec()
                .fromImport()
                .filter(wanted -> desired.spec().networkPolicy().enabled())
                .map(wanted ->
                        NetworkRules.ingress(desired, NAME, List.of(pods), List.of(NetworkRules.tcp(Ports.SQL))));
    }
}
