package io.omnisql.operator.plan.status;

import static io.omnisql.operator.plan.model.ClusterViews.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Recovery;
import io.omnisql.operator.plan.model.StatusContext;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A start or a rollout that goes as planned keeps its phase until the end. */
class PhaseTest {
    private static final ClusterView HEALTHY = ClusterViews.healthy(3, 3);

    private OmniSqlClusterStatus status = OmniSqlClusterStatus.empty();

    private @Nullable String phaseAfter(ClusterView view) {
        return phaseAfter(view, NextStep.of(view));
    }

    private @Nullable String phaseAfter(ClusterView view, Action action) {
        var connection = new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app");
        status = StatusPlan.of(view, action, new StatusContext(1, "", connection, status, NOW));
        return status.phase();
    }

    private static ClusterView unready(ClusterView view, int ordinal, Instant since) {
        return ClusterViews.unready(view, ordinal, "r1", since, answer -> answer);
    }

    @Test
    void firstStartEndsWhenAllMembersAreReady() {
        var withoutPods = new ClusterView(
                HEALTHY.wanted(),
                HEALTHY.podSet(),
                List.of(),
                List.of(),
                false,
                0,
                Recovery.NONE,
                null,
                CertificateStatus.INSECURE,
                NOW);

        assertThat(phaseAfter(withoutPods)).isEqualTo("Bootstrapping");
        assertThat(phaseAfter(unready(unready(HEALTHY, 1, NOW), 2, NOW))).isEqualTo("Bootstrapping");
        assertThat(phaseAfter(unready(HEALTHY, 2, NOW))).isEqualTo("Bootstrapping");
        assertThat(phaseAfter(HEALTHY)).isEqualTo("Running");
        assertThat(phaseAfter(unready(HEALTHY, 2, NOW))).isEqualTo("Degraded");
    }

    @Test
    void rolloutLastsUntilItsLastPodIsReadyOrLate() {
        var lastStep = new Action.DeletePod(HEALTHY.pods().getLast(), false, "it is outdated");

        assertThat(phaseAfter(HEALTHY, lastStep)).isEqualTo("RollingOut");
        assertThat(phaseAfter(unready(HEALTHY, 2, NOW))).isEqualTo("RollingOut");
        assertThat(phaseAfter(unready(HEALTHY, 2, Instant.EPOCH))).isEqualTo("Degraded");
    }

    @Test
    void rolloutHidesNoLossOfTheQuorum() {
        phaseAfter(HEALTHY, new Action.DeletePod(HEALTHY.pods().getLast(), false, "it is outdated"));

        assertThat(phaseAfter(unready(unready(HEALTHY, 1, NOW), 2, NOW))).isEqualTo("Unavailable");
    }

    @Test
    void restoreEndsWhenAllMembersAreReady() {
        status = status.withPhase("Restoring");

        assertThat(phaseAfter(unready(unready(HEALTHY, 1, NOW), 2, NOW))).isEqualTo("Restoring");
        assertThat(phaseAfter(HEALTHY)).isEqualTo("Running");
    }

    @Test
    void onlyTheReplacementOfAMemberIsARepair() {
        var surplus = new ClaimView(4, "data-db-4", "uid", NOW, false, false, false);

        assertThat(phaseAfter(HEALTHY, new Action.DeleteClaim(surplus, "surplus")))
                .isEqualTo("Scaling");
        assertThat(phaseAfter(HEALTHY, new Action.DeleteClaim(HEALTHY.claims().getFirst(), "lost")))
                .isEqualTo("Repairing");
        assertThat(phaseAfter(HEALTHY, new Action.Await(Action.Subject.CATCHING_UP, "new")))
                .isEqualTo("Repairing");
    }

    @Test
    void replacementOfAPodWhoseClaimWasDeletedIsARepair() {
        var deleted = new ClaimView(2, "data-db-2", "disk-2", Instant.EPOCH, true, false, false);
        var view = new ClusterView(
                HEALTHY.wanted(),
                HEALTHY.podSet(),
                HEALTHY.pods(),
                List.of(HEALTHY.claims().get(0), HEALTHY.claims().get(1), deleted),
                true,
                3,
                Recovery.NONE,
                null,
                CertificateStatus.INSECURE,
                NOW);

        assertThat(phaseAfter(view, new Action.DeletePod(view.pods().getLast(), false, "its claim was deleted")))
                .isEqualTo("Repairing");
    }

    @Test
    void readyPodThatDoesNotAnswerMayLackNewSecrets() {
        var silent = new PodView(0, "db-0", "pod-0", "r1", true, false, true, NOW, null);

        assertThat(phaseAfter(ClusterViews.with(ClusterViews.wanted(1), List.of(silent), 1)))
                .isEqualTo("Unavailable");
        assertThat(status.conditionsOrNone())
                .anyMatch(condition -> condition.message().contains("new certificates and tokens"));
    }
}
