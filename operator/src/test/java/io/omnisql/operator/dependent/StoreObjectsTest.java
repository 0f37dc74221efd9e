package io.omnisql.operator.dependent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.operator.GoldenFile;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.network.StoreNetworkPolicy;
import io.omnisql.operator.dependent.node.NodeContainer;
import io.omnisql.operator.dependent.node.NodePod;
import io.omnisql.operator.dependent.node.NodeServiceAccount;
import io.omnisql.operator.dependent.node.PostgresContainer;
import io.omnisql.operator.dependent.node.ReaderStatefulSet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The objects for backups, restores and imports. */
class StoreObjectsTest {
    private static DesiredState desired(String fields, boolean initialized) {
        return ClusterObjectsTest.desired(SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: orders}
                spec: {storage: {size: 2Gi}, readers: {replicas: 1}, %s}
                """.formatted(fields)), initialized);
    }

    private static List<String> settings(DesiredState desired, Role role) {
        return NodeContainer.desired(desired, role).getEnv().stream()
                .filter(variable -> variable.getName().matches("OMNISQL_(BACKUP|RESTORE)_.*"))
                .map(variable -> variable.getName() + "=" + variable.getValue())
                .toList();
    }

    private static String egress(DesiredState desired) {
        return StoreNetworkPolicy.desired(desired)
                .map(policy -> Serialization.asJson(policy.getSpec().getEgress()))
                .orElse("none");
    }

    @Test
    void membersGetTheSettingsAndTheSecretsAndReadReplicasStayAsTheyAre() {
        var desired = desired("""
                backup: {store: {location: 's3://b/p', endpoint: 'http://minio:9000', credentialsSecretName: store},
                  verificationSchedule: 7d, encryption: {recipients: [age1a, age1b], identitySecretName: key}}""", true);

        assertThat(settings(desired, Role.MEMBER))
                .containsExactly(
                        "OMNISQL_BACKUP_AGE_IDENTITY_FILE=/etc/omnisql-secrets/backup-identity/identity",
                        "OMNISQL_BACKUP_AGE_RECIPIENTS=age1a,age1b",
                        "OMNISQL_BACKUP_CREDENTIALS_FILE=/etc/omnisql-secrets/backup-credentials",
                        "OMNISQL_BACKUP_ENDPOINT=http://minio:9000",
                        "OMNISQL_BACKUP_LOCATION=s3://b/p",
                        "OMNISQL_BACKUP_RETENTION=7d",
                        "OMNISQL_BACKUP_SCHEDULE=24h",
                        "OMNISQL_BACKUP_VERIFICATION_SCHEDULE=7d");
        assertThat(NodeContainer.desired(desired, Role.MEMBER).getVolumeMounts())
                .as("without a subPath, whose files Kubernetes would not update")
                .contains(PostgresContainer.readOnly("backup-credentials", "/etc/omnisql-secrets/backup-credentials"));
        assertThat(egress(desired)).isEqualTo("[{\"ports\":[{\"port\":9000,\"protocol\":\"TCP\"}]}]");
        assertThat(ReaderStatefulSet.desired(desired)).isEqualTo(ReaderStatefulSet.desired(desired("", true)));
    }

    @Test
    void workloadIdentityGetsItsAnnotationAndTheWayToItsProvider() {
        var desired = desired("""
                backup: {store: {location: 'gs://b', workloadIdentity: true}},
                serviceAccount: {annotations: {iam.gke.io/gcp-service-account: a@example.org}}""", true);

        assertThat(settings(desired, Role.MEMBER)).contains("OMNISQL_BACKUP_WORKLOAD_IDENTITY=true");
        assertThat(NodeServiceAccount.desired(desired).getMetadata().getAnnotations())
                .isEqualTo(Map.of("iam.gke.io/gcp-service-account", "a@example.org"));
        assertThat(NodePod.template(desired).getMetadata().getAnnotations()).containsKey("omnisql.io/service-account");
        assertThat(egress(desired)).contains("443", "169.254.169.254/32", "169.254.169.252/32");
    }

    @Test
    void membersMayReachTheAgentOfEksPodIdentityButNotTheMachinesRole() {
        assertThat(egress(desired("backup: {store: {location: 's3://b', workloadIdentity: true}}", true)))
                .contains("443", "169.254.170.23/32", "fd00:ec2::23/128")
                .doesNotContain("169.254.169.254");
    }

    @Test
    void membersGetOnlyTheCertificatesFromTheSecretOfAnAuthority() {
        String store =
                "{store: {location: 's3://b', endpoint: 'https://minio', credentialsSecretName: s, authoritySecretName: ca}}";
        var desired = desired("backup: %s, bootstrap: {fromBackup: %s}".formatted(store, store), false);

        assertThat(settings(desired, Role.MEMBER))
                .contains(
                        "OMNISQL_BACKUP_AUTHORITY_FILE=/etc/omnisql-secrets/backup-authority/ca.crt",
                        "OMNISQL_RESTORE_AUTHORITY_FILE=/etc/omnisql-secrets/restore-authority/ca.crt");
        assertThat(NodeContainer.desired(desired, Role.MEMBER).getVolumeMounts())
                .contains(PostgresContainer.readOnly("backup-authority", "/etc/omnisql-secrets/backup-authority"));
        assertThat(NodePod.template(desired).getSpec().getVolumes())
                .filteredOn(volume -> volume.getSecret() != null
                        && volume.getSecret().getSecretName().equals("ca"))
                .flatExtracting(volume -> volume.getSecret().getItems())
                .extracting(KeyToPath::getKey)
                .containsExactly("ca.crt", "ca.crt");
    }

    @Test
    void endOfARestoreClosesTheWayToItsStoreAndChangesNoPod() {
        String restore =
                "bootstrap: {fromBackup: {store: {location: 's3://b', credentialsSecretName: store}, targetIndex: 7}}";

        assertThat(settings(desired(restore, false), Role.MEMBER)).contains("OMNISQL_RESTORE_TARGET_INDEX=7");
        assertThat(egress(desired(restore, false))).contains("443");
        assertThat(egress(desired(restore, true))).isEqualTo("none");
        assertThat(NodePod.template(desired(restore, true))).isEqualTo(NodePod.template(desired(restore, false)));
        assertThat(NodePod.template(desired(restore, true))
                        .getSpec()
                        .getVolumes()
                        .getLast()
                        .getSecret()
                        .getOptional())
                .isTrue();
    }

    @Test
    void standbyClusterAdmitsSuperusersOnlyIfItsOwnSpecHasOne() {
        String standby = "bootstrap: {fromBackup: {store: {location: 's3://b'}, standby: {}}}";
        String admits = "OMNISQL_RESTORE_SUPERUSER=true";

        assertThat(settings(desired(standby, false), Role.MEMBER)).doesNotContain(admits);
        assertThat(settings(desired(standby + ", superuser: {enabled: true}", false), Role.MEMBER))
                .contains(admits);
    }

    @Test
    void userCanKeepTheWayToTheStoreClosed() {
        assertThat(egress(desired(
                        "backup: {store: {location: 's3://b', credentialsSecretName: store, allowEgress: false}}",
                        true)))
                .isEqualTo("none");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            databases: ["*"], roles: true, requireEqualCounts: true | --all-databases --roles --require-equal-counts
            databases: [shop, "$(PGPASSWORD)"], roles: false        | --database=shop --database=$$(PGPASSWORD) --roles --require-equal-counts
            allowOtherCollation: true                               | --roles --require-equal-counts --allow-other-collation
            """)
    void optionsOfAnImportAreArgumentsOfItsScript(String fields, String arguments) {
        var desired = desired("bootstrap: {fromImport: {sourceSecretName: source, " + fields + "}}", true);

        var job = ImportJob.desired(desired, desired.spec().fromImport().orElseThrow());

        assertThat(job.getSpec()
                        .getTemplate()
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getArgs())
                .containsExactly(arguments.split(" ", -1));
    }

    @Test
    void importIsAClientOfTheCluster() {
        var desired = desired("""
                tls: {clientAuth: Required, clientAuthoritySecretName: clients},
                bootstrap: {fromImport: {sourceSecretName: source, clientCertificateSecretName: importer}}""", true);

        var job = ImportJob.desired(desired, desired.spec().fromImport().orElseThrow());

        GoldenFile.check(
                Path.of("src/test/resources/golden/import.yaml"),
                Serialization.asYaml(job)
                        + Serialization.asYaml(ImportJob.policy(desired).orElseThrow()));
    }

    @ParameterizedTest
    @CsvSource({
        "2030-01-31 12:00:00.5+01, .5+01:00",
        "2030-01-31 12:00:00 -0530, -05:30",
        "2030-01-31 12:00:00 UTC, Z",
        "2030-01-31T12:00:00+01:00, +01:00"
    })
    void nodesGetTheTargetTimeInIsoForm(String written, String end) {
        var desired = desired(
                "bootstrap: {fromBackup: {store: {location: 's3://b'}, targetTime: '%s'}}".formatted(written), false);

        assertThat(settings(desired, Role.MEMBER)).contains("OMNISQL_RESTORE_TARGET_TIME=2030-01-31T12:00:00" + end);
    }
}
