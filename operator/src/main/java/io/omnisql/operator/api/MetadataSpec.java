package io.omnisql.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Map;

/** A user's labels and annotations for generated objects. */
public record MetadataSpec(
        @Default("{}")
        @ValidationRule(value = HAS_VALID_KEYS, message = INVALID_KEY)
        @ValidationRule(value = HAS_FREE_KEYS, message = RESERVED_KEY)
        Map<String, String> labels,

        @Default("{}")
        @ValidationRule(value = HAS_VALID_KEYS, message = INVALID_KEY)
        @ValidationRule(value = HAS_FREE_KEYS, message = RESERVED_KEY)
        Map<String, String> annotations) {
    static final String HAS_VALID_KEYS = "self.all(k, !format.qualifiedName().validate(k).hasValue())";
    static final String INVALID_KEY = "a key must be a name such as team or example.org/team";
    private static final String HAS_FREE_KEYS =
            "self.all(k, !k.matches('^(omnisql[.]io/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by)|(statefulset|apps|batch|pv)[.]kubernetes[.]io/.*|controller-revision-hash|pod-template-hash)$'))";
    private static final String RESERVED_KEY =
            "a key must not be one that the operator or Kubernetes sets, such as app.kubernetes.io/name, instance, component or managed-by";
}
