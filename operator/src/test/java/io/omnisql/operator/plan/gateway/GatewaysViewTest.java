package io.omnisql.operator.plan.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.plan.gateway.GatewaysView.Deployment;
import org.junit.jupiter.api.Test;

class GatewaysViewTest {
    private static GatewaysView view(String gateway, Deployment deployment) {
        var cluster = SampleCluster.ofYaml(
                "metadata: {name: orders}\nspec: {storage: {size: 10Gi}, gateway: %s}".formatted(gateway));
        return new GatewaysView(cluster.getSpec(), false, "members", deployment, 2);
    }

    @Test
    void gatewaysThatNeverBecameReadyFollowTheImageOfTheMembers() {
        var failing = new Deployment("wrong", 0, true, false);

        assertThat(view("{}", failing).image()).isEqualTo("members");
        assertThat(view("{image: own}", failing).image()).isEqualTo("own");
    }

    @Test
    void gatewaysThatMayHaveClientsKeepTheirImage() {
        var oneOfTwo = new Deployment("first", 1, true, false);
        var withoutLeader = new Deployment("first", 0, true, true);

        assertThat(view("{}", oneOfTwo).image()).isEqualTo("first");
        assertThat(view("{}", withoutLeader).image()).isEqualTo("first");
    }
}
