package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.omnisql.operator.api.MetadataSpec;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.SettingsText;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A user's labels and annotations on a volume claim. They are not in the volume claim template, which cannot be changed. */
public final class ClaimMetadata {
    /** The field manager that owns only these entries, so that Kubernetes removes those that the spec no longer has. */
    public static final String MANAGER = Names.OPERATOR + "-metadata";

    /** Annotation with a digest of the applied keys, by which a removed one is noticed. */
    private static final String DIGEST = "omnisql.io/metadata";

    private ClaimMetadata() {}

    /** The object for a server-side apply; empty if the claim is as wanted. */
    public static Optional<PersistentVolumeClaim> change(PersistentVolumeClaim claim, @Nullable MetadataSpec spec) {
        var found = claim.getMetadata();
        var wanted = Metadata.with(Metadata.ownerless(found.getNamespace(), found.getName(), Map.of()), spec);
        if (spec != null) {
            String keys = new TreeSet<>(spec.labels().keySet()) + " "
                    + new TreeSet<>(spec.annotations().keySet());
            wanted = wanted.edit()
                    .addToAnnotations(DIGEST, SettingsText.digest(Map.of(DIGEST, keys)))
                    .build();
        }
        boolean matches = spec == null
                ? !found.getAnnotations().containsKey(DIGEST)
                : found.getLabels().entrySet().containsAll(spec.labels().entrySet())
                        && found.getAnnotations()
                                .entrySet()
                                .containsAll(wanted.getAnnotations().entrySet());
        return matches
                ? Optional.empty()
                : Optional.of(
                        new PersistentVolumeClaimBuilder().withMetadata(wanted).build());
    }
}
