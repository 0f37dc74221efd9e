package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.Kstatus;
import io.omnisql.e2e.support.Kstatus.Verdict;
import io.omnisql.e2e.support.OnKubernetes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The fields by which a user extends, places and exposes the pods, and the readiness for which Flux waits. */
@Tag("long")
class UserFieldsIT {
    private static final String MANIFEST = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: stop-words}
            data: {shop.stop: cheap}
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: from-vault}
            stringData: {password: provided}
            ---
            apiVersion: omnisql.io/v1alpha1
            kind: OmniSqlCluster
            metadata: {name: orders}
            spec:
              storage: {size: 10Gi}
              resources: {postgres: {memory: 1Gi}}
              roles: [{name: app, passwordSecretName: from-vault}]
              appSecretMetadata: {annotations: {copy-to: shop}}
              tls: {dnsNames: [db.example.org]}
              services:
                readWrite: {type: NodePort, externalTrafficPolicy: Local}
                readOnly: {type: LoadBalancer, loadBalancerSourceRanges: [0.0.0.0/0]}
              scheduling:
                topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname}]
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: ["THE_MACHINE"]}]}]
              podAdditions:
                volumes: [{name: words, configMap: {name: stop-words}}]
                volumeMounts: [{name: words, subPath: shop.stop, mountPath: /usr/share/postgresql/17/tsearch_data/shop.stop}]
                env: [{name: MACHINE_ADDRESS, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}]
                sidecars:
                  - name: agent
                    image: localhost/omnisql/postgres:dev
                    command: [sh, -c, "trap exit TERM; sleep infinity & wait"]
                    resources: {cpu: 10m, memory: 64Mi}
                    env: [{name: PGPASSWORD, valueFrom: {secretKeyRef: {name: from-vault, key: password}}}]
            """;

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void eachFieldTakesEffectAndKstatusWaitsUntilThen() throws Exception {
        String machine = KUBERNETES.machines().schedulable();
        try (var kstatus = new Kstatus(KUBERNETES.client());
                Installation cluster = KUBERNETES.install(MANIFEST.replace("THE_MACHINE", machine))) {
            cluster.awaitReady();
            assertFieldsTakeEffect(cluster, machine);

            List<Verdict> verdicts = kstatus.verdicts(cluster);
            System.out.println("MEASURED kstatus: "
                    + verdicts.stream().map(Verdict::status).toList());
            assertThat(verdicts)
                    .startsWith(new Verdict("InProgress", false))
                    .endsWith(new Verdict("Current", true))
                    .containsOnly(verdicts.getFirst(), verdicts.getLast());
        }
    }

    private static void assertFieldsTakeEffect(Installation cluster, String machine) throws IOException {
        var nodes = cluster.nodes();
        var psql = cluster.psql();

        assertThat(cluster.pods()).map(nodes::machine).containsOnly(machine);
        cluster.resource().awaitMessage("MembersSpread", "the machine " + machine);
        assertThat(cluster.connection("password")).isEqualTo("provided");
        assertThat(cluster.annotationsOf("orders-app")).containsEntry("copy-to", "shop");
        assertThat(nodes.exec("orders-0", "postgres", "df", "-m", "--output=size", "/dev/shm"))
                .endsWith(" 160");
        assertThat(nodes.exec("orders-0", "agent", "psql", "postgresql://app@localhost/omnisql", "-Atc", "SELECT 1"))
                .isEqualTo("1");
        psql.query("CREATE TEXT SEARCH DICTIONARY shop (TEMPLATE = simple, STOPWORDS = shop)");

        String address = nodes.exec("orders-0", "postgres", "printenv", "MACHINE_ADDRESS");
        for (String service : List.of("orders-rw", "orders-ro")) {
            assertThat(psql.queryWith(
                            "SELECT ts_lexize('shop', 'cheap')",
                            "PGSSLMODE=verify-full",
                            "PGHOST=db.example.org",
                            "PGHOSTADDR=" + address,
                            "PGPORT=" + cluster.nodePort(service)))
                    .as("a stop word, through %s", service)
                    .isEqualTo("{}");
        }
    }
}
