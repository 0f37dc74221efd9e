package io.omnisql.router.code;

import java.util.Set;

/** What one text of SQL or PL/pgSQL names, in any of its branches. */
record Usage(Set<Feature> features, Set<Reference> references) {
    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Whether it uses an object with one of these names in this way. */
    boolean usesAny(Reference.Use use, Set<String> names) {
        return references.stream().anyMatch(reference -> reference.use() == use && names.contains(reference.name()));
    }
}
