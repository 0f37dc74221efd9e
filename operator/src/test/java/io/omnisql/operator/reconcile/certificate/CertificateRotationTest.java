package io.omnisql.operator.reconcile.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.omnisql.certificates.CertificateReader;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.certificates.Pem;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.TlsMaterial;
import io.omnisql.operator.plan.certificate.AuthorityView;
import io.omnisql.operator.plan.certificate.CertificatePlan;
import io.omnisql.operator.plan.certificate.CertificateSource;
import io.omnisql.operator.plan.certificate.CertificateStep;
import io.omnisql.operator.plan.certificate.CertificatesView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Simulates more than a year of certificate rotation, with real keys. */
class CertificateRotationTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** An upper bound of the time until all nodes have read their changed files. */
    private static final Duration LAG = Duration.ofMinutes(9);

    private final OmniSqlCluster cluster = SampleCluster.ofYaml("""
            apiVersion: omnisql.io/v1alpha1
            kind: OmniSqlCluster
            metadata: {name: orders}
            spec: {storage: {size: 2Gi}, tls: {certificateDays: 30, authorityDays: 120}}
            """);
    private final CertificateWork work = new CertificateWork();
    private final List<Era> eras = new ArrayList<>();
    private final Map<TlsMaterial.Keyed, KeyedCertificate> parsed = new HashMap<>();
    private @Nullable TlsMaterial material;

    /** The content of the Secret since that time. */
    private record Era(Instant from, CurrentCertificate current) {}

    private CertificateStep pass(Instant now) throws InvalidCertificateException {
        var before = material;
        var keyed = before == null ? null : before.authority();
        var authority = keyed == null ? null : parse(keyed);
        var current = before == null ? null : current(before);
        AuthorityView known = authority == null ? null : CertificateViews.of(authority.certificate());
        var view = new CertificatesView(
                new CertificateSource.Issued(known, Names.of(cluster).certified()),
                current == null ? null : current.view(),
                now);
        var step = CertificatePlan.next(view);
        material = work.after(
                CertificateHolder.of(cluster), new CertificateObservation(view, step, current, authority, null, null));
        if (!(step instanceof CertificateStep.Keep)) {
            eras.add(new Era(now, current(Objects.requireNonNull(material))));
        }
        return step;
    }

    /** Parses each pair once, because the check of its key is slow. */
    private KeyedCertificate parse(TlsMaterial.Keyed keyed) throws InvalidCertificateException {
        var certificate = parsed.get(keyed);
        if (certificate == null) {
            certificate = KeyedCertificate.of(keyed.certificate(), keyed.key());
            parsed.put(keyed, certificate);
        }
        return certificate;
    }

    private CurrentCertificate current(TlsMaterial material) throws InvalidCertificateException {
        return new CurrentCertificate(
                parse(material.certificate()),
                Pem.certificates(material.authorities()),
                material.trustedSince(),
                material.certificateSince());
    }

    @Test
    void nodesTrustEachOtherAtEveryMomentOfARotation() throws InvalidCertificateException {
        // when
        List<String> steps = new ArrayList<>();
        for (Instant now = START; now.isBefore(START.plus(Duration.ofDays(410))); now = now.plusSeconds(3 * 3600)) {
            var step = pass(now);
            if (!(step instanceof CertificateStep.Keep)) {
                steps.add(step.getClass().getSimpleName());
            }
            var served = eras.getLast().current().view().certificate();
            assertThat(served.lifetime().isOutside(now)).isFalse();
        }

        // then
        assertThat(steps).startsWith("Begin", "ChangeCertificate");
        assertThat(steps.stream().filter("IssueAuthority"::equals)).hasSize(5);
        assertThat(steps.stream().filter("Distrust"::equals)).hasSize(5);
        assertThat(steps.stream().filter("ChangeCertificate"::equals)).hasSizeGreaterThan(15);
        for (int newer = 1; newer < eras.size(); newer++) {
            int older = newer - 1;
            assertThat(Duration.between(eras.get(older).from(), eras.get(newer).from()))
                    .isGreaterThan(LAG);
            assertTrusts(eras.get(older).current(), eras.get(newer).current());
            assertTrusts(eras.get(newer).current(), eras.get(older).current());
        }
    }

    /** Checks that a node with one Secret accepts the certificate of a node with the other. */
    private static void assertTrusts(CurrentCertificate verifier, CurrentCertificate served) {
        assertThat(CertificateViews.of(served.certificate().chain(), verifier.authorities())
                        .authority())
                .isNotEmpty();
    }

    @Test
    void validCertificatesAreNotChanged() throws InvalidCertificateException {
        pass(START);
        var first = material;

        assertThat(pass(START.plusSeconds(5))).isInstanceOf(CertificateStep.Keep.class);
        assertThat(material).isEqualTo(first);
    }

    @Test
    void lostAuthorityIsReplacedWithoutInterruption() throws InvalidCertificateException {
        // given
        pass(START);
        var first = Objects.requireNonNull(material);
        var lost = new TlsMaterial(
                null, first.certificate(), first.authorities(), first.trustedSince(), first.certificateSince());

        // when
        material = lost;
        var step = pass(START.plus(Duration.ofDays(2)));

        // then
        assertThat(step).isInstanceOf(CertificateStep.IssueAuthority.class);
        assertTrusts(current(lost), eras.getLast().current());
        assertThat(eras.getLast().current().authorities()).hasSize(2);
    }

    @Test
    void certificateCoversAllHostsForServersAndClients() throws Exception {
        pass(START);

        var certificate = eras.getLast().current().certificate().certificate();

        assertThat(List.of(
                        "orders",
                        "orders.demo.svc",
                        "orders-ro.demo.svc",
                        "orders-8.orders-peers.demo.svc",
                        "localhost"))
                .allMatch(host -> CertificateReader.covers(certificate, host));
        assertThat(List.of("other.demo.svc", "a.b.orders-peers.demo.svc", "orders-peers.demo.svc"))
                .noneMatch(host -> CertificateReader.covers(certificate, host));
        assertThat(certificate.getExtendedKeyUsage()).hasSize(2);
    }

    @Test
    void keysAreNeverPrinted() throws InvalidCertificateException {
        pass(START);

        assertThat(String.valueOf(material)).doesNotContain("PRIVATE KEY");
        assertThat(eras.toString()).doesNotContain("PRIVATE KEY");
    }

    @Test
    void unreadableSecretIsTreatedAsMissing() {
        assertThat(CurrentCertificate.read(null)).isEmpty();
        assertThat(CurrentCertificate.read(new Secret())).isEmpty();
    }
}
