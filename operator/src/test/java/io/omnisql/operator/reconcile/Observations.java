package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.omnisql.operator.dependent.DesiredState.Credentials;
import io.omnisql.operator.plan.CertificateSource;
import io.omnisql.operator.plan.CertificateStatus;
import io.omnisql.operator.plan.CertificateStep;
import io.omnisql.operator.plan.CertificatesView;
import io.omnisql.operator.plan.ClusterView;
import io.omnisql.operator.plan.ReadersView;
import io.omnisql.operator.plan.Recovery;
import io.omnisql.operator.plan.VolumePlan;
import io.omnisql.operator.plan.Wanted;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Observations of clusters without certificates and read replicas, for tests. */
final class Observations {
    private Observations() {}

    /** Returns an observation of a bootstrapped cluster with that number of members. */
    static Observation of(int members, @Nullable StatefulSet podSet, List<Pod> pods) {
        var view = new ClusterView(
                new Wanted(members, false, false, true, true, Duration.ZERO, Duration.ZERO, 1),
                null,
                List.of(),
                List.of(),
                true,
                members,
                Recovery.NONE,
                null,
                CertificateStatus.INSECURE,
                Instant.EPOCH);
        var certificates = new CertificateObservation(
                new CertificatesView(new CertificateSource.Disabled(), null, Instant.EPOCH),
                new CertificateStep.Keep("test"),
                null,
                null,
                null,
                null);
        return new Observation(
                view,
                podSet,
                pods,
                Map.of(),
                new ReadersView(0, null),
                null,
                new Credentials("a", "b", "c"),
                certificates,
                new AdminCredentials("token", false, null),
                new VolumePlan(1, null, List.of()));
    }
}
