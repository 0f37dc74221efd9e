package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The API server refuses a sharded database whose groups or routers could not run. */
@WithApiServer
class ShardingRulesTest {
    private final KubernetesClient client;

    ShardingRulesTest(KubernetesClient client) {
        this.client = client;
    }

    private Resource<GenericKubernetesResource> database(String name, String fields) {
        return client.resource(Serialization.unmarshal(
                """
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlShardedDatabase
                metadata: {name: %s, namespace: default}
                spec: {%s}
                """.formatted(name, fields.replace("SIZE", "storage: {size: 1Gi}")), GenericKubernetesResource.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db    | groups: 2                                                                 | Required value
            db    | template: {}                                                              | Required value
            db    | groups: 0, template: {SIZE}                                               | greater than or equal to 1
            db    | groups: 65, template: {SIZE}                                              | less than or equal to 64
            db    | template: {SIZE, replicas: 2}                                             | replicas must be odd
            db    | template: {SIZE, postgresql: {parameters: {max_prepared_transactions: '0'}}} | must not be 0
            db    | template: {SIZE, postgresql: {version: '19'}}                             | needs PostgreSQL 17 or 18
            db    | template: {SIZE, postgresql: {parameters: {timezone: UTC}}}               | routers would not know
            db    | template: {SIZE, postgresql: {parameters: {shared_buffers: 1GB}}}         | at most half
            db    | template: {SIZE, monitoring: {queries: [{name: a, sql: SELECT 1}]}}       | queries is not available
            db    | template: {SIZE, backup: {store: {location: 's3://b'}}}                   | set credentialsSecretName
            db    | template: {SIZE}, routers: {replicas: 0}                                  | greater than or equal to 1
            db    | template: {SIZE}, routers: {resources: {node: {memory: 64Mi}}}            | at least 512Mi
            db    | template: {SIZE}, rebalance: {rangeSize: 1Ki}                             | rangeSize must be
            db    | template: {SIZE}, rebalance: {imbalance: much}                            | imbalance must be
            db    | template: {SIZE}, tls: {mode: Insecure}                                   | routers always encrypt
            db    | template: {SIZE}, tls: {mode: Secret}                                     | tls.secretName is required
            db-g1 | template: {SIZE}                                                          | must not end in
            a234567890123456789012345678901234567 | template: {SIZE}                          | at most 36 characters
            """)
    void refuses(String name, String fields, String message) {
        assertThatThrownBy(() -> database(name, fields).dryRun().create()).hasMessageContaining(message);
    }

    @Test
    void refusesChangesThatTheGroupsWouldRefuse() {
        var stored = database("sharding-rules", "template: {SIZE}");
        stored.create();
        try {
            MergePatch.apply(
                    stored.subresource("status"),
                    "{\"status\": {\"groups\": [{\"number\": 1, \"stage\": \"Member\"}]}}");

            assertThatThrownBy(() -> change(stored, "{\"storage\": {\"size\": \"512Mi\"}}"))
                    .hasMessageContaining("can only grow");
            assertThatThrownBy(() -> change(stored, "{\"storage\": {\"storageClassName\": \"other\"}}"))
                    .hasMessageContaining("storageClassName cannot be changed");
            assertThatThrownBy(() -> change(stored, "{\"postgresql\": {\"owner\": \"other\"}}"))
                    .hasMessageContaining("owner cannot be changed");
        } finally {
            stored.delete();
        }
    }

    private static void change(Resource<GenericKubernetesResource> database, String template) {
        MergePatch.apply(database, "{\"spec\": {\"template\": %s}}".formatted(template));
    }
}
