package io.omnisql.operator.dependent.secret;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.TlsMaterial;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Secret with the cluster's certificate authority. Only the operator reads it; no pod mounts it. It is kept or deleted together
 * with the volumes: clients of a deleted cluster still trust a cluster that is recreated on its volumes.
 */
public final class AuthoritySecret {
    private AuthoritySecret() {}

    /** The wanted Secret; empty if the cluster needs none. */
    public static Optional<Secret> desired(DesiredState desired) {
        return of(desired.kept(desired.names().authority()), desired.tls());
    }

    /** The Secret with this metadata; empty without an authority of the operator. */
    public static Optional<Secret> of(ObjectMeta metadata, @Nullable TlsMaterial tls) {
        return Optional.ofNullable(tls)
                .map(TlsMaterial::authority)
                .map(authority -> new SecretBuilder()
                        .withMetadata(metadata)
                        .withType(CertificateSecret.TYPE)
                        .withData(new TreeMap<>(Map.of(
                                CertificateSecret.CERTIFICATE,
                                AdminTokenSecret.encoded(authority.certificate()),
                                CertificateSecret.KEY,
                                AdminTokenSecret.encoded(authority.key()))))
                        .build());
    }
}
