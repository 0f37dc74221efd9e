package io.omnisql.session.sharing;

import io.omnisql.session.server.Origin;
import io.omnisql.session.server.Traces;
import io.omnisql.session.state.LoginDefaults;
import io.omnisql.session.state.LoginPassword;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What no reset can change in a backend. Sessions pass a backend on only if they are of the same kind. Immutable. */
final class SessionKind {
    private final Map<String, String> parameters;
    private final Origin origin;
    private final Login login;
    private final Set<String> marks;
    private final int hash;

    /**
     * What the login of a session has fixed.
     *
     * @param password see {@link LoginPassword#digest}
     * @param defaults null if the server has not told them
     * @param serversDefaults in that case its digest of those that the backend has; otherwise 0
     */
    record Login(long password, @Nullable LoginDefaults defaults, long serversDefaults) {}

    /**
     * @param parameters the client's startup parameters, with its role, database and address
     * @param marks see {@link Traces#marks}
     */
    SessionKind(Map<String, String> parameters, Origin origin, Login login, Set<String> marks) {
        this.parameters = parameters;
        this.origin = origin;
        this.login = login;
        this.marks = marks;
        this.hash = Objects.hash(parameters, origin, login, marks);
    }

    Login login() {
        return login;
    }

    /** This kind with these marks too. */
    SessionKind with(Set<String> more) {
        if (marks.containsAll(more)) {
            return this;
        }
        var all = new HashSet<>(marks);
        all.addAll(more);
        return new SessionKind(parameters, origin, login, Set.copyOf(all));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || (other instanceof SessionKind kind
                        && hash == kind.hash
                        && login.equals(kind.login)
                        && marks.equals(kind.marks)
                        && parameters.equals(kind.parameters)
                        && origin.equals(kind.origin));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
