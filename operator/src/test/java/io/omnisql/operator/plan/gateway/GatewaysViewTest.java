package io.omnisql.operator.plan.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.plan.gateway.GatewaysStatus.Change;
import io.omnisql.operator.plan.gateway.GatewaysView.Deployment;
import io.omnisql.operator.plan.model.StatusContext;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"NONE, True, AllGatewaysReady", "APPLIED, False, RollingOut", "REFUSED, False, Refused"})
    void readyGatewaysCountOnlyIfTheirObjectsWereAsWanted(Change change, String status, String reason) {
        var ready = view("{}", new Deployment("members", 2, true, true));
        var before = OmniSqlClusterStatus.empty();
        var context = new StatusContext(1, "", new Connection("db", 5432, "omnisql", "db-app"), before, Instant.EPOCH);

        assertThat(GatewaysStatus.in(before, ready, change, context).condition(Condition.GATEWAYS_READY))
                .get()
                .extracting(Condition::status, Condition::reason)
                .containsExactly(status, reason);
    }
}
