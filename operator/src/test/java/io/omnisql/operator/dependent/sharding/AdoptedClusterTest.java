package io.omnisql.operator.dependent.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.PostgresStatus;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.ShardedNames;
import java.util.Map;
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            18   | 18 | false | ''
            18.6 | 18 | true  | ''
            17   | 18 | false | needs the same postgresql.version as the template, which has 18
            17   | 18 | true  | needs the same postgresql.version as the template, which has 18
            18   | 17 | true  | needs the same postgresql.version as the template, which has 17
            """)
    void clusterNeedsTheMajorVersionOfTheTemplateAtAllTimes(
            String own, String template, boolean isGroup, String cause) {
        String field = "postgresql: {version: '%s'}";
        var cluster = cluster(field.formatted(own));
        cluster.getMetadata().setLabels(isGroup ? Map.of(ShardedNames.DATABASE, "db") : Map.of());

        assertThat(obstacle(cluster, field.formatted(template), "")).isEqualTo(cause);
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
