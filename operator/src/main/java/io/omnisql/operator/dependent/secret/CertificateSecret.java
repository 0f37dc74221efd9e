package io.omnisql.operator.dependent.secret;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.TlsMaterial;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The Secret with the nodes' certificate and the trusted authorities. Pods mount it as files. Kubernetes updates them together, and
 * nodes reload them.
 */
public final class CertificateSecret {
    /** Kubernetes' standard type for a certificate with its key. */
    public static final String TYPE = "kubernetes.io/tls";

    /** Key of the certificate. */
    public static final String CERTIFICATE = "tls.crt";

    /** Key of its private key. */
    public static final String KEY = "tls.key";

    /** Key of the trusted authorities. cert-manager uses the same name. */
    public static final String AUTHORITIES = "ca.crt";

    /** Annotation with the time when an authority was last added. */
    public static final String TRUSTED_SINCE = "omnisql.io/trusted-since";

    /** Annotation with the time when the certificate was last replaced. */
    public static final String CERTIFICATE_SINCE = "omnisql.io/certificate-since";

    private CertificateSecret() {}

    /** The wanted Secret; empty if the cluster needs none. */
    public static Optional<Secret> desired(DesiredState desired) {
        return Optional.ofNullable(desired.tls())
                .map(tls -> of(desired.owned(desired.names().certificate()), tls));
    }

    /** The Secret with this metadata. */
    public static Secret of(ObjectMeta metadata, TlsMaterial tls) {
        return new SecretBuilder()
                .withMetadata(new ObjectMetaBuilder(metadata)
                        .addToAnnotations(TRUSTED_SINCE, tls.trustedSince().toString())
                        .addToAnnotations(
                                CERTIFICATE_SINCE, tls.certificateSince().toString())
                        .build())
                .withType(TYPE)
                .withData(new TreeMap<>(Map.of(
                        CERTIFICATE,
                        AdminTokenSecret.encoded(tls.certificate().certificate()),
                        KEY,
                        AdminTokenSecret.encoded(tls.certificate().key()),
                        AUTHORITIES,
                        AdminTokenSecret.encoded(tls.authorities()))))
                .build();
    }
}
