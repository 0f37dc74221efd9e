package io.omnisql.operator.dependent.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.PostgresStatus;
import io.omnisql.operator.api.SampleCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdoptedClusterTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            backup: {store: {location: "s3://b"}} | template.backup
            postgresql: {pgHba: [host all all all reject]} | template.postgresql.pgHba
            """)
    void templateMustProtectTheRowsAsTheClusterDoes(String field, String cause) {
        assertThat(obstacle(cluster(field), "", "")).contains(cause);
        assertThat(obstacle(cluster(field), field, "")).isEmpty();
    }

    @Test
    void routersMustRestrictTheirClientsIfTheClusterDoes() {
        String policy = "networkPolicy: {clients: [{podLabels: {app: web}}]}";

        assertThat(obstacle(cluster(policy), "", "")).contains("networkPolicy");
        assertThat(obstacle(cluster(""), "", "networkPolicy: {enabled: false}")).contains("networkPolicy");
        assertThat(obstacle(cluster(policy), "", policy)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            roles: [{name: reports}] | must not list
            schemas: [{name: sales}] | must not list
            databases: [{name: omnisql}] | must not list
            bootstrap: {fromBackup: {store: {location: "s3://b"}, standby: {}}} | standby
            gateway: {} | Remove spec.gateway
            """)
    void clusterThatChangesWithoutTheRoutersIsRefused(String field, String cause) {
        assertThat(obstacle(cluster(field), "", "")).contains(cause);
    }

    @Test
    void versionOfTheDataCountsBesideThatOfTheSpec() {
        var cluster = cluster("");
        cluster.setStatus(cluster.getStatus().withPostgresql(new PostgresStatus(18, 18, null)));

        assertThat(obstacle(cluster, "", "")).contains("upgrade");
    }

    private static OmniSqlCluster cluster(String field) {
        return SampleCluster.ofYaml("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlCluster
                metadata: {name: shop, generation: 1, annotations: {omnisql.io/first-group-of: db}}
                spec: {storage: {size: 1Gi}, %s}
                status: {observedGeneration: 1, conditions: [{type: Ready, status: "True"}]}""".formatted(field));
    }

    private static String obstacle(OmniSqlCluster cluster, String templateField, String field) {
        var database = SampleCluster.shardedOf("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlShardedDatabase
                metadata: {name: db}
                spec: {firstGroup: shop, template: {storage: {size: 1Gi}, %s}, %s}""".formatted(templateField, field));
        return AdoptedCluster.obstacle(cluster, database).orElse("");
    }
}
