package io.omnisql.operator.reconcile.certificate;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.plan.certificate.CertificatePlan;
import io.omnisql.operator.plan.certificate.CertificateSource;
import io.omnisql.operator.plan.certificate.CertificatesView;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.time.Clock;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the Secrets with certificates directly from the API server. With a stale cache the operator could generate keys twice. */
public final class CertificateObserver {
    private final KubernetesClient client;
    private final Clock clock;

    public CertificateObserver(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Reads the certificates of a resource, and plans their next step. */
    public CertificateObservation observe(CertificateHolder holder) {
        var names = holder.names();
        var nodes = nodes(holder, names);
        String clients = holder.tls().clientAuthoritySecretName();
        return clients == null
                ? nodes
                : nodes.with(ClientAuthorities.objection(clients, secret(names, clients))
                        .orElse(null));
    }

    private CertificateObservation nodes(CertificateHolder holder, Names names) {
        return switch (holder.tls().mode()) {
            case Insecure -> observation(new CertificateSource.Disabled(), null, null, null);
            case Operator -> issued(holder, names);
            case Secret -> provided(holder, names);
        };
    }

    private CertificateObservation issued(CertificateHolder holder, Names names) {
        var authority = authority(holder, names);
        var view = authority == null ? null : CertificateViews.of(authority.certificate());
        return observation(
                new CertificateSource.Issued(view, holder.certified()), current(holder, names), authority, null);
    }

    private CertificateObservation provided(CertificateHolder holder, Names names) {
        String name = Objects.requireNonNull(holder.tls().secretName(), "the schema asks for it");
        var current = current(holder, names);
        var secret = secret(names, name);
        if (secret == null) {
            String why = "the Secret %s does not exist".formatted(name);
            return observation(new CertificateSource.Unusable("SecretMissing", why), current, null, null);
        }
        try {
            if (name.equals(names.certificate()) || name.equals(names.authority())) {
                throw new InvalidCertificateException("it is written by the operator itself; choose another name");
            }
            var provided = ProvidedCertificate.read(secret, holder.required(), clock.instant());
            return observation(provided.source(), current, null, provided);
        } catch (InvalidCertificateException e) {
            String why = "the Secret %s is invalid: %s".formatted(name, e.getMessage());
            return observation(new CertificateSource.Unusable("SecretInvalid", why), current, null, null);
        }
    }

    private CertificateObservation observation(
            CertificateSource source,
            @Nullable CurrentCertificate current,
            @Nullable KeyedCertificate authority,
            @Nullable ProvidedCertificate provided) {
        var view = new CertificatesView(source, current == null ? null : current.view(), clock.instant());
        return new CertificateObservation(view, CertificatePlan.next(view), current, authority, provided, null);
    }

    private @Nullable CurrentCertificate current(CertificateHolder holder, Names names) {
        return CurrentCertificate.read(ownSecret(holder, names.certificate())).orElse(null);
    }

    /** The cluster's authority; null if its Secret is missing or damaged. The operator then issues a new one. */
    private @Nullable KeyedCertificate authority(CertificateHolder holder, Names names) {
        var secret = ownSecret(holder, names.authority());
        try {
            return KeyedCertificate.of(
                    SecretText.of(secret, CertificateSecret.CERTIFICATE).orElse(""),
                    SecretText.of(secret, CertificateSecret.KEY).orElse(""));
        } catch (InvalidCertificateException e) {
            return null;
        }
    }

    /** The Secret with this name if it belongs to the cluster, else null. The operator must not use keys from a foreign Secret. */
    private @Nullable Secret ownSecret(CertificateHolder holder, String name) {
        var secret = client.secrets().inNamespace(holder.names().namespace()).withName(name);
        return Ownership.own(secret, holder.resource()).orElse(null);
    }

    private @Nullable Secret secret(Names names, String name) {
        return client.secrets().inNamespace(names.namespace()).withName(name).get();
    }
}
