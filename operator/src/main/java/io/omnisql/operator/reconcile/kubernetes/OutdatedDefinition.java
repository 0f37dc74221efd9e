package io.omnisql.operator.reconcile.kubernetes;

import io.omnisql.operator.api.OmniSqlClusterSpec;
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

    private OutdatedDefinition(String missing) {
        super(
                "the definition of the resource OmniSqlCluster is older than the operator: it lacks %s. Apply manifests/install.yaml or crds/ of the operator's release"
                        .formatted(missing));
    }

    /** Throws this exception if the spec lacks a value that the definition of this release always gives. */
    public static void check(@Nullable OmniSqlClusterSpec spec) {
        missing("spec", spec, OmniSqlClusterSpec.class).ifPresent(field -> {
            throw new OutdatedDefinition(field);
        });
    }

    private static Optional<String> missing(String path, @Nullable Object value, Class<?> type) {
        if (value == null) {
            return Optional.of(path);
        }
        return type.isRecord()
                ? Stream.of(type.getRecordComponents())
                        .flatMap(component -> missing(path, value, component).stream())
                        .findFirst()
                : Optional.empty();
    }

    private static Optional<String> missing(String path, Object record, RecordComponent component) {
        try {
            Object value = component.getAccessor().invoke(record);
            boolean optional = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            return value == null && optional
                    ? Optional.empty()
                    : missing(path + "." + component.getName(), value, component.getType());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the components of the spec are public", e);
        }
    }
}
