package io.omnisql.operator.reconcile.certificate;

import io.omnisql.certificates.CertificateIssuer;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.certificates.Lifetime;
import io.omnisql.certificates.Pem;
import io.omnisql.operator.dependent.desired.TlsMaterial;
import io.omnisql.operator.plan.certificate.CertificateStep;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the content of the certificate Secrets after a step. It does not write them. */
public final class CertificateWork {
    /** Certificates are valid from this time before their creation, because the clocks of clients may be slow. */
    private static final Duration BACKDATED = Duration.ofMinutes(5);

    private final CertificateIssuer issuer = new CertificateIssuer();

    /** The certificates after the step; null if nodes do not encrypt or no certificate is available. */
    public @Nullable TlsMaterial after(CertificateHolder holder, CertificateObservation observation) {
        Instant now = observation.view().now().truncatedTo(ChronoUnit.SECONDS);
        var current = observation.current();
        return switch (observation.step()) {
            case CertificateStep.Lack lack -> null;
            case CertificateStep.Keep keep -> current == null ? null : material(observation.authority(), current);
            case CertificateStep.Begin begin -> begin(holder, observation, now);
            case CertificateStep.IssueAuthority issue -> {
                var authority = authority(holder, now);
                yield material(authority, trusting(existing(current), List.of(authority.certificate()), now));
            }
            case CertificateStep.Trust trust ->
                material(observation.authority(), trusting(existing(current), offered(observation), now));
            case CertificateStep.ChangeCertificate change -> {
                var next = next(holder, observation, now);
                var kept = existing(current);
                yield material(
                        observation.authority(),
                        new CurrentCertificate(next, kept.authorities(), kept.trustedSince(), now));
            }
            case CertificateStep.Distrust distrust ->
                material(observation.authority(), distrusting(existing(current), distrust));
        };
    }

    private TlsMaterial begin(CertificateHolder holder, CertificateObservation observation, Instant now) {
        var provided = observation.provided();
        if (provided != null) {
            return material(null, new CurrentCertificate(provided.certificate(), provided.authorities(), now, now));
        }
        var known = observation.authority();
        boolean isGood = known != null
                && !CertificateViews.of(known.certificate()).lifetime().isDue(now);
        var authority = known != null && isGood ? known : authority(holder, now);
        var certificate = certificate(holder, authority, now);
        return material(authority, new CurrentCertificate(certificate, List.of(authority.certificate()), now, now));
    }

    private KeyedCertificate next(CertificateHolder holder, CertificateObservation observation, Instant now) {
        var provided = observation.provided();
        return provided != null
                ? provided.certificate()
                : certificate(holder, Objects.requireNonNull(observation.authority()), now);
    }

    private KeyedCertificate authority(CertificateHolder holder, Instant now) {
        return issuer.authority(
                holder.names().cluster(), lifetime(now, holder.tls().authorityDays()));
    }

    private KeyedCertificate certificate(CertificateHolder holder, KeyedCertificate authority, Instant now) {
        return issuer.certificate(
                authority,
                holder.names().cluster(),
                holder.certified(),
                lifetime(now, holder.tls().certificateDays()));
    }

    private static Lifetime lifetime(Instant now, int days) {
        return new Lifetime(now.minus(BACKDATED), now.plus(Duration.ofDays(days)));
    }

    private static CurrentCertificate existing(@Nullable CurrentCertificate current) {
        return Objects.requireNonNull(current, "this step needs an existing certificate");
    }

    private static List<X509Certificate> offered(CertificateObservation observation) {
        var provided = observation.provided();
        var authority = observation.authority();
        return provided != null
                ? provided.authorities()
                : authority == null ? List.of() : List.of(authority.certificate());
    }

    private static CurrentCertificate trusting(CurrentCertificate current, List<X509Certificate> more, Instant now) {
        var all = Stream.concat(current.authorities().stream(), more.stream())
                .distinct()
                .toList();
        return new CurrentCertificate(current.certificate(), all, now, current.certificateSince());
    }

    private static CurrentCertificate distrusting(CurrentCertificate current, CertificateStep.Distrust distrust) {
        var kept = current.authorities().stream()
                .filter(authority -> !distrust.authorities().contains(CertificateViews.of(authority)))
                .toList();
        return new CurrentCertificate(current.certificate(), kept, current.trustedSince(), current.certificateSince());
    }

    private static TlsMaterial material(@Nullable KeyedCertificate authority, CurrentCertificate current) {
        return new TlsMaterial(
                authority == null ? null : text(authority),
                text(current.certificate()),
                Pem.text(current.authorities()),
                current.trustedSince(),
                current.certificateSince());
    }

    private static TlsMaterial.Keyed text(KeyedCertificate keyed) {
        return new TlsMaterial.Keyed(Pem.text(keyed.chain()), Pem.text(keyed.key()));
    }
}
