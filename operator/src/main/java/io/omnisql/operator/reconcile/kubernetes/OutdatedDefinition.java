package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.client.CustomResource;
import java.lang.reflect.RecordComponent;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The API server knows an older definition of the resource than the operator. It has then removed newer fields and
 * given no defaults for them, so the operator does not know the desired state of the cluster.
 */
public final class OutdatedDefinition extends RuntimeException {
    /** Reason of the condition. */
    static final String REASON = "OutdatedDefinition";

    private static final long serialVersionUID = 1L;

    private OutdatedDefinition(String kind, String missing) {
        super(
                "the definition of the resource %s is older than the operator: it lacks %s. Apply manifests/install.yaml or crds/ of the operator's release"
                        .formatted(kind, missing));
    }

    /** Throws this exception if the spec lacks a value that the definition of this release always gives. */
    public static void check(CustomResource<?, ?> resource) {
        missing("spec", resource.getSpec()).ifPresent(field -> {
            throw new OutdatedDefinition(resource.getKind(), field);
        });
    }

    private static Optional<String> missing(String path, @Nullable Object value) {
        if (value == null) {
            return Optional.of(path);
        }
        return value instanceof Record
                ? Stream.of(value.getClass().getRecordComponents())
                        .flatMap(component -> missing(path, value, component).stream())
                        .findFirst()
                : Optional.empty();
    }

    private static Optional<String> missing(String path, Object record, RecordComponent component) {
        try {
            Object value = component.getAccessor().invoke(record);
            boolean optional = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            return value == null && optional ? Optional.empty() : missing(path + "." + component.getName(), value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the components of the spec are public", e);
        }
    }
}
