package io.omnisql.operator.dependent.desired;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.omnisql.operator.api.MetadataSpec;
import io.omnisql.operator.api.StorageSpec;
import io.omnisql.operator.api.StorageSpec.Retention.Policy;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the metadata of generated objects. */
public final class Metadata {
    private Metadata() {}

    /** For an object that Kubernetes deletes with its owner. */
    public static ObjectMeta owned(HasMetadata owner, String name, Map<String, String> labels) {
        return new ObjectMetaBuilder(ownerless(owner.getMetadata().getNamespace(), name, labels))
                .withOwnerReferences(new OwnerReferenceBuilder()
                        .withApiVersion(owner.getApiVersion())
                        .withKind(owner.getKind())
                        .withName(owner.getMetadata().getName())
                        .withUid(owner.getMetadata().getUid())
                        .withController(true)
                        .withBlockOwnerDeletion(true)
                        .build())
                .build();
    }

    /** For an object that is kept or deleted together with the volumes. */
    static ObjectMeta kept(ObjectMeta owned, StorageSpec storage) {
        var kept = storage.retention().whenDeleted() == Policy.Delete
                ? owned
                : ownerless(owned.getNamespace(), owned.getName(), owned.getLabels());
        return with(kept, storage.claimMetadata());
    }

    /** For a pod template with these labels of the operator. */
    public static ObjectMeta ofPod(Map<String, String> labels, @Nullable MetadataSpec added) {
        return with(new ObjectMetaBuilder().withLabels(labels).build(), added);
    }

    /** With a user's labels and annotations. The schema refuses the operator's own keys. */
    public static ObjectMeta with(ObjectMeta own, @Nullable MetadataSpec added) {
        return added == null
                ? own
                : own.edit()
                        .addToLabels(added.labels())
                        .addToAnnotations(added.annotations())
                        .build();
    }

    /** Metadata without an owner. */
    public static ObjectMeta ownerless(String namespace, String name, Map<String, String> labels) {
        return new ObjectMetaBuilder()
                .withName(name)
                .withNamespace(namespace)
                .withLabels(labels)
                .build();
    }
}
