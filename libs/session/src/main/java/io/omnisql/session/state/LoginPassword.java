package io.omnisql.session.state;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.session.pool.RoleFacts;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The password that a client has proven. PostgreSQL starts a backend only for the current one, so after a change pg_terminate_backend
 * locks the former owner out. A session therefore gets new backends only while its password holds. Event loop only.
 */
public final class LoginPassword {
    public static final SqlError CHANGED = SqlError.withHint(
            SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
            "terminating connection: the password of this session was changed or has expired",
            "Connect again.");

    private static final Set<String> OWN_ROLE = Set.of("current_user", "current_role", "session_user");

    private final String role;
    private long digest = RoleFacts.NO_PASSWORD;

    /** Null for a session that needs no password. */
    private @Nullable Supplier<Future<ScramVerifier>> lookUp;

    private Future<?> lookingUp = Future.succeededFuture();
    private boolean isBeingSet;

    /** @param role the raw name of the role */
    public LoginPassword(String role) {
        this.role = role;
    }

    /**
     * The client has proven this verifier.
     *
     * @param current finds the role's verifier, not older than the call
     */
    public void proven(ScramVerifier verifier, Supplier<Future<ScramVerifier>> current) {
        digest = RoleFacts.digestOf(verifier);
        lookUp = current;
    }

    /** {@link RoleFacts#NO_PASSWORD} for a session that needs none. */
    public long digest() {
        return digest;
    }

    /** Whether the role still has the password of the login. True if none was checked. */
    public boolean holdsFor(RoleFacts facts) {
        return lookUp == null || facts.password() == digest;
    }

    /** Whether the session's own new password is still to be read. */
    public boolean isChanging() {
        return !lookingUp.isComplete();
    }

    /** A client that sets its own password knows the new one. That grants nothing, because any session of the role can set it. */
    public void requestEnded(LastStatement statement, boolean hasFailed, boolean isInBlock) {
        Supplier<Future<ScramVerifier>> current = lookUp;
        if (current == null) {
            return;
        }
        isBeingSet |= !hasFailed && statement.mayAlterPassword() && setsOwnPassword(statement.tokens());
        if (isBeingSet && !isInBlock) {
            isBeingSet = false;
            lookingUp = current.get().onSuccess(verifier -> digest = RoleFacts.digestOf(verifier));
        }
    }

    private boolean setsOwnPassword(List<String> tokens) {
        int start = 0;
        for (int at = 0; at < tokens.size(); at++) {
            if (tokens.get(at).equals(";")) {
                start = at + 1;
            } else if (tokens.get(at).equals("password") && altersOwnRole(tokens.subList(start, at))) {
                return true;
            }
        }
        return false;
    }

    private boolean altersOwnRole(List<String> head) {
        return head.size() >= 3
                && head.get(0).equals("alter")
                && Set.of("role", "user").contains(head.get(1))
                && (OWN_ROLE.contains(head.get(2)) || head.get(2).equals(role));
    }
}
