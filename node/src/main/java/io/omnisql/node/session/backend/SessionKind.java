package io.omnisql.node.session.backend;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What no reset can change in a backend. Sessions pass a backend on only if they are of the same kind. Immutable. */
final class SessionKind {
    private final Map<String, String> parameters;
    private final Origin origin;
    private final long defaults;
    private final Set<String> customNames;
    private final int hash;

    /**
     * @param parameters the client's startup parameters, with its role, database and address
     * @param defaults a digest of the settings of role and database
     * @param customNames the custom settings that are defined. A RESET leaves them as empty strings
     */
    SessionKind(Map<String, String> parameters, Origin origin, long defaults, Set<String> customNames) {
        this.parameters = parameters;
        this.origin = origin;
        this.defaults = defaults;
        this.customNames = customNames;
        this.hash = Objects.hash(parameters, origin, defaults, customNames);
    }

    /** This kind with these custom settings too. */
    SessionKind with(Set<String> names) {
        if (customNames.containsAll(names)) {
            return this;
        }
        var all = new HashSet<>(customNames);
        all.addAll(names);
        return new SessionKind(parameters, origin, defaults, Set.copyOf(all));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || (other instanceof SessionKind kind
                        && hash == kind.hash
                        && defaults == kind.defaults
                        && customNames.equals(kind.customNames)
                        && parameters.equals(kind.parameters)
                        && origin.equals(kind.origin));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
