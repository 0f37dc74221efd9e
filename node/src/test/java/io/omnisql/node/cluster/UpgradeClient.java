package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.admin.UpgradeStatus.Phase;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.AdminException;
import io.omnisql.admin.client.UrlTransport;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.TestNode;
import java.net.URI;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Uses the admin API for an upgrade from PostgreSQL 17 to 18 at one node. */
record UpgradeClient(TestNode node) {
    /** One step of a follower can include several restarts of the source. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** The folder of PostgreSQL 18. Skips the test unless both versions are complete. */
    static String nextPrograms() {
        return PostgresPrograms.next();
    }

    AdminClient admin() {
        return new AdminClient(
                new UrlTransport(null),
                URI.create("http://127.0.0.1:" + node.adminPort()),
                () -> node.adminToken().replace("Bearer ", ""));
    }

    /** Returns the number that the attempt gets if it passes its checks. */
    long begin() {
        return admin().upgrade(new UpgradeRequest(18, nextPrograms(), null, null, null, true))
                        .attempt()
                + 1;
    }

    /** Runs an upgrade that must end in this phase, and returns its problems. */
    String run(Phase expected) {
        begin();
        return awaitEnd(expected);
    }

    /** Waits for an end, which must be this phase, and returns its problems. */
    String awaitEnd(Phase expected) {
        UpgradeStatus status = awaitStatus(now -> !now.phase().isRunning());
        assertThat(status.phase()).as("%s", status).isEqualTo(expected);
        return String.join("\n", status.problems());
    }

    UpgradeStatus awaitStatus(Predicate<UpgradeStatus> condition) {
        return await("the upgrade at node " + node.id())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(AdminException.class)
                .until(admin()::upgradeStatus, condition);
    }

    /** Kills the node as soon as it has logged this step. */
    void killAfter(long attempt, String step) {
        var steps = new ReplicationSteps(
                node, Pattern.compile("Major upgrade step: attempt=" + attempt + " step=([a-z]+)"), 0);
        await("step " + step + " at node " + node.id())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .pollInSameThread()
                .until(() -> steps.names().contains(step) || steps.names().contains("reverted"));
        assertThat(steps.names()).as(node::logTail).contains(step);
        node.kill();
    }

    void assertRefused(Consumer<AdminClient> request, String code) {
        assertThatThrownBy(() -> request.accept(admin()))
                .isInstanceOfSatisfying(
                        AdminException.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }
}
