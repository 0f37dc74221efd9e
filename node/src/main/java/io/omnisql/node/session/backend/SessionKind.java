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
    private final Set<String> marks;
    private final int hash;

    /**
     * @param parameters the client's startup parameters, with its role, database and address
     * @param defaults a digest of the settings of role and database
     * @param marks see {@link Traces#marks}
     */
    SessionKind(Map<String, String> parameters, Origin origin, long defaults, Set<String> marks) {
        this.parameters = parameters;
        this.origin = origin;
        this.defaults = defaults;
        this.marks = marks;
        this.hash = Objects.hash(parameters, origin, defaults, marks);
    }

    /** This kind with these marks too. */
    SessionKind with(Set<String> more) {
        if (marks.containsAll(more)) {
            return this;
        }
        var all = new HashSet<>(marks);
        all.addAll(more);
        return new SessionKind(parameters, origin, defaults, Set.copyOf(all));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || (other instanceof SessionKind kind
                        && hash == kind.hash
                        && defaults == kind.defaults
                        && marks.equals(kind.marks)
                        && parameters.equals(kind.parameters)
                        && origin.equals(kind.origin));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
