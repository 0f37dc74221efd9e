package io.omnisql.operator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.certificates.CertificateReader;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.Pem;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@WithApiServer
class OutsideAccessTest {
    private static final String INSIDE = "{replicas: 1, storage: {size: 1Gi}}";
    private static final String OUTSIDE = """
            {replicas: 1, storage: {size: 1Gi}, tls: {dnsNames: [db.example.org, localhost]}, services: {
              client: {type: NodePort},
              readWrite: {type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.0/24]},
              readOnly: {type: LoadBalancer, loadBalancerSourceRanges: ['2001:db8::/32'], externalTrafficPolicy: Cluster}}}""";

    private final KubernetesClient client;
    private final RunningOperator operator;

    OutsideAccessTest(KubernetesClient client) throws IOException {
        this.client = client;
        operator = new RunningOperator(client);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    @Test
    void accessOpensAndClosesWithoutANewPod() throws InvalidCertificateException {
        operator.applyUntilReady(INSIDE);
        var before = service("db-rw");
        var pod = client.pods().inNamespace(operator.namespace()).withName("db-0");
        String uid = pod.require().getMetadata().getUid();

        operator.applyUntilReady(OUTSIDE);

        assertThat(service("db").getType()).isEqualTo("NodePort");
        assertThat(service("db-rw").getLoadBalancerSourceRanges()).containsExactly("192.0.2.0/24");
        assertThat(service("db-rw").getExternalTrafficPolicy()).isEqualTo("Local");
        assertThat(service("db-ro").getExternalTrafficPolicy()).isEqualTo("Cluster");
        assertThat(admittedRanges()).containsExactly("192.0.2.0/24", "2001:db8::/32");
        assertThat(certifiedNames()).containsOnlyOnce("db.example.org", "localhost", "db-rw");

        operator.applyUntilReady(INSIDE);

        assertThat(service("db-rw")).isEqualTo(before);
        assertThat(admittedRanges()).isEmpty();
        assertThat(certifiedNames()).doesNotContain("db.example.org");
        assertThat(pod.require().getMetadata().getUid()).isEqualTo(uid);
    }

    private ServiceSpec service(String name) {
        return client.services()
                .inNamespace(operator.namespace())
                .withName(name)
                .require()
                .getSpec();
    }

    private List<String> admittedRanges() {
        var policy = client.resources(NetworkPolicy.class)
                .inNamespace(operator.namespace())
                .withName("db-clients")
                .require();
        return policy.getSpec().getIngress().getFirst().getFrom().stream()
                .filter(peer -> peer.getIpBlock() != null)
                .map(peer -> peer.getIpBlock().getCidr())
                .toList();
    }

    private List<String> certifiedNames() throws InvalidCertificateException {
        String chain =
                SecretText.of(operator.secret("db-tls").require(), "tls.crt").orElseThrow();
        return CertificateReader.names(Pem.certificates(chain).getFirst());
    }
}
