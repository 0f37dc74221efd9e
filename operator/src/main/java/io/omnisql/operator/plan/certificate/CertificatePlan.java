package io.omnisql.operator.plan.certificate;

import io.omnisql.operator.plan.certificate.CertificateSource.Disabled;
import io.omnisql.operator.plan.certificate.CertificateSource.Issued;
import io.omnisql.operator.plan.certificate.CertificateSource.Provided;
import io.omnisql.operator.plan.certificate.CertificateSource.Unusable;
import io.omnisql.operator.plan.certificate.CertificateStep.Begin;
import io.omnisql.operator.plan.certificate.CertificateStep.ChangeCertificate;
import io.omnisql.operator.plan.certificate.CertificateStep.Distrust;
import io.omnisql.operator.plan.certificate.CertificateStep.IssueAuthority;
import io.omnisql.operator.plan.certificate.CertificateStep.Keep;
import io.omnisql.operator.plan.certificate.CertificateStep.Lack;
import io.omnisql.operator.plan.certificate.CertificateStep.Trust;
import io.omnisql.operator.plan.certificate.CertificatesView.Current;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Plans the renewal of certificates without interrupting connections. Nodes and clients trust a new authority before any node uses a
 * certificate of it. They trust the old authority until no node uses its certificates.
 */
public final class CertificatePlan {
    /** Time in which every node reloads its files, with a large margin: kubelets update a mounted Secret within two minutes. */
    static final Duration SPREAD = Duration.ofMinutes(10);

    /** Time for which old and new authorities are both trusted, so that clients can update, too. */
    static final Duration OVERLAP = Duration.ofDays(1);

    private CertificatePlan() {}

    /** The next step. */
    public static CertificateStep next(CertificatesView view) {
        var current = view.current();
        if (current == null) {
            return switch (view.source()) {
                case Disabled disabled -> new Keep("no encryption: spec.tls.mode is Insecure");
                case Unusable unusable -> new Lack(unusable.reason(), unusable.why());
                case Issued issued -> new Begin("the cluster's first certificate");
                case Provided provided -> new Begin("the certificate that the Secret holds");
            };
        }
        return switch (view.source()) {
            case Disabled disabled -> new Keep("no encryption: spec.tls.mode is Insecure");
            case Unusable unusable -> new Keep(unusable.why());
            case Issued issued -> issued(issued, current, view.now());
            case Provided provided -> provided(provided, current, view.now());
        };
    }

    private static CertificateStep issued(Issued source, Current current, Instant now) {
        var authority = source.authority();
        if (authority == null) {
            return new IssueAuthority("the cluster has no authority of its own");
        }
        if (authority.lifetime().isDue(now)) {
            return new IssueAuthority(
                    "the authority is valid until " + authority.lifetime().until());
        }
        if (!current.trusts(authority)) {
            return new Trust("the newest authority is not trusted yet");
        }
        var served = current.certificate();
        if (!served.authority().equals(authority.fingerprint())) {
            return mayUseNewAuthority(current, now)
                    ? new ChangeCertificate("the newest authority signs from now on")
                    : new Keep("the newest authority is trusted before it signs");
        }
        if (served.lifetime().isDue(now)) {
            return new ChangeCertificate(
                    "the certificate is valid until " + served.lifetime().until());
        }
        if (!served.names().equals(source.names())) {
            return new ChangeCertificate("the certificate has other names than the cluster");
        }
        return distrust(List.of(authority), current, now);
    }

    private static CertificateStep provided(Provided source, Current current, Instant now) {
        if (!source.authorities().stream().allMatch(current::trusts)) {
            return new Trust("the Secret has an authority that is not trusted yet");
        }
        var served = current.certificate();
        var provided = source.certificate();
        if (!served.fingerprint().equals(provided.fingerprint())) {
            return served.authority().equals(provided.authority()) || mayUseNewAuthority(current, now)
                    ? new ChangeCertificate("the Secret has another certificate")
                    : new Keep("the authority of the Secret's new certificate is trusted before it is used");
        }
        return distrust(source.authorities(), current, now);
    }

    /**
     * Whether nodes may use a certificate of a recently added authority: all nodes trust the authority by now, or the current
     * certificate is unusable.
     */
    private static boolean mayUseNewAuthority(Current current, Instant now) {
        var lifetime = current.certificate().lifetime();
        boolean isUseless =
                lifetime.isOver(now) || current.certificate().authority().isEmpty();
        boolean isPressing = lifetime.until().isBefore(now.plus(OVERLAP));
        return isUseless || isPast(current.trustedSince(), isPressing ? SPREAD : OVERLAP, now);
    }

    private static CertificateStep distrust(List<AuthorityView> needed, Current current, Instant now) {
        var surplus = current.trusted().stream()
                .filter(known -> !needed.contains(known))
                .filter(known ->
                        !known.fingerprint().equals(current.certificate().authority()))
                .toList();
        boolean isSettled =
                isPast(current.certificateSince(), OVERLAP, now) && isPast(current.trustedSince(), OVERLAP, now);
        return surplus.isEmpty() || !isSettled
                ? new Keep("the certificate is valid")
                : new Distrust(surplus, "no certificate of the older authority is in use any more");
    }

    private static boolean isPast(Instant since, Duration length, Instant now) {
        return !since.plus(length).isAfter(now);
    }
}
