package io.omnisql.operator.plan.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.certificates.Lifetime;
import io.omnisql.operator.api.Condition;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificatePlanTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<String> NAMES = List.of("db", "db.demo");
    private static final AuthorityView OLD = authority("old");
    private static final AuthorityView NEW = authority("new");
    private static final Unusable MISSING = new Unusable("SecretMissing", "the Secret mine does not exist");

    private static Instant day(double days) {
        return START.plus(Duration.ofSeconds((long) (days * 86_400)));
    }

    private static AuthorityView authority(String fingerprint) {
        return new AuthorityView(fingerprint, Lifetime.of(START, Duration.ofDays(900)));
    }

    private static CertificateView certificate(String fingerprint, AuthorityView authority) {
        return new CertificateView(
                fingerprint, authority.fingerprint(), Lifetime.of(START, Duration.ofDays(90)), NAMES);
    }

    /** Returns a certificate of the old authority that is in use since the start. */
    private static Current current(Instant trustedSince, AuthorityView... trusted) {
        return new Current(certificate("leaf", OLD), List.of(trusted), trustedSince, START);
    }

    private static CertificateStep next(CertificateSource source, Current current, Instant now) {
        return CertificatePlan.next(new CertificatesView(source, current, now));
    }

    @Test
    void firstCertificateIsUsedImmediately() {
        assertThat(CertificatePlan.next(new CertificatesView(new Issued(null, NAMES), null, START)))
                .isInstanceOf(Begin.class);
        assertThat(CertificatePlan.next(
                        new CertificatesView(new Provided(certificate("leaf", OLD), List.of(OLD)), null, START)))
                .isInstanceOf(Begin.class);
        assertThat(CertificatePlan.next(new CertificatesView(MISSING, null, START)))
                .isEqualTo(new Lack("SecretMissing", MISSING.why()));
        assertThat(CertificatePlan.next(new CertificatesView(new Disabled(), null, START)))
                .isInstanceOf(Keep.class);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "59.9, false", "60, true", "89, true", "100, true"})
    void renewsTheCertificateWhenAThirdOfItsValidityIsLeft(double day, boolean renewed) {
        var step = next(new Issued(OLD, NAMES), current(START, OLD), day(day));

        assertThat(step).isInstanceOf(renewed ? ChangeCertificate.class : Keep.class);
    }

    @Test
    void renewsTheCertificateWhenHostNamesChange() {
        assertThat(next(new Issued(OLD, List.of("db.demo", "db", "more")), current(START, OLD), day(1)))
                .isInstanceOf(ChangeCertificate.class);
        assertThat(next(new Issued(OLD, List.of("db.demo", "db")), current(START, OLD), day(1)))
                .isInstanceOf(Keep.class);
    }

    @ParameterizedTest
    @CsvSource({"599, false", "600, true"})
    void issuesTheNextAuthorityWhenAThirdOfItsValidityIsLeft(double day, boolean issued) {
        var current = new Current(
                new CertificateView("leaf", "old", Lifetime.of(day(day), Duration.ofDays(90)), NAMES),
                List.of(OLD),
                START,
                day(day));

        assertThat(next(new Issued(OLD, NAMES), current, day(day)))
                .isInstanceOf(issued ? IssueAuthority.class : Keep.class);
    }

    @Test
    void newAuthorityIsTrustedForADayBeforeItSigns() {
        var source = new Issued(NEW, NAMES);

        assertThat(next(source, current(START, OLD), day(10))).isInstanceOf(Trust.class);
        assertThat(next(source, current(day(10), OLD, NEW), day(10.9))).isInstanceOf(Keep.class);
        assertThat(next(source, current(day(10), OLD, NEW), day(11))).isInstanceOf(ChangeCertificate.class);
    }

    @Test
    void urgentAuthoritySignsOnceAllNodesTrustIt() {
        var source = new Issued(NEW, NAMES);
        var trusted = current(day(89.5), OLD, NEW);
        var minutes = Duration.ofMinutes(1);

        assertThat(next(source, trusted, day(89.5).plus(minutes.multipliedBy(9))))
                .isInstanceOf(Keep.class);
        assertThat(next(source, trusted, day(89.5).plus(minutes.multipliedBy(10))))
                .isInstanceOf(ChangeCertificate.class);
        assertThat(next(source, current(day(90), OLD, NEW), day(90))).isInstanceOf(ChangeCertificate.class);
    }

    @Test
    void oldAuthorityStaysTrustedForADayAfterItsLastUse() {
        var current = new Current(certificate("leaf2", NEW), List.of(OLD, NEW), day(10), day(11));
        var source = new Issued(NEW, NAMES);

        assertThat(next(source, current, day(11.9))).isInstanceOf(Keep.class);
        assertThat(next(source, current, day(12)))
                .isInstanceOfSatisfying(
                        Distrust.class, step -> assertThat(step.authorities()).containsExactly(OLD));
    }

    @Test
    void userCertificateOfANewAuthorityIsServedAfterADay() {
        var renewed = new Provided(certificate("leaf2", OLD), List.of(OLD));
        var moved = new Provided(certificate("leaf2", NEW), List.of(NEW));

        assertThat(next(renewed, current(START, OLD), day(5))).isInstanceOf(ChangeCertificate.class);
        assertThat(next(moved, current(START, OLD), day(5))).isInstanceOf(Trust.class);
        assertThat(next(moved, current(day(5), OLD, NEW), day(5.5))).isInstanceOf(Keep.class);
        assertThat(next(moved, current(day(5), OLD, NEW), day(6))).isInstanceOf(ChangeCertificate.class);
    }

    @Test
    void missingUserSecretKeepsTheCertificateAndIsReported() {
        var view = new CertificatesView(MISSING, current(START, OLD), day(5));
        var step = CertificatePlan.next(view);

        var status = CertificateStatus.of(view, step);

        assertThat(step).isInstanceOf(Keep.class);
        assertThat(status.status()).isEqualTo(Condition.FALSE);
        assertThat(status.reason()).isEqualTo("SecretMissing");
        assertThat(status.message()).contains("nodes keep using the certificate that is valid until");
        assertThat(status.lacking()).isFalse();
    }
}
