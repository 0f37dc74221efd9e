package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.omnisql.operator.dependent.desired.DesiredState.Credentials;
import io.omnisql.operator.plan.certificate.CertificateSource;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.certificate.CertificateStep;
import io.omnisql.operator.plan.certificate.CertificatesView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Recovery;
import io.omnisql.operator.plan.model.Wanted;
import io.omnisql.operator.plan.readers.ReadersView;
import io.omnisql.operator.plan.volume.VolumePlan;
import io.omnisql.operator.reconcile.admin.AdminCredentials;
import io.omnisql.operator.reconcile.certificate.CertificateObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Observations of clusters without certificates and read replicas, for tests. */
public final class Observations {
    private Observations() {}

    /** Returns an observation of a bootstrapped cluster with that number of members. */
    public static Observation of(int members, @Nullable StatefulSet podSet, List<Pod> pods) {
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
