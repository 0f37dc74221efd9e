package io.omnisql.session.state;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The applications of this node that have a session whose advisory locks are in doubt. An application often holds a lock on one connection and
 * works on others, so those wait until the lock is back, or end with it. Thread-safe.
 */
public final class LostLocks {
    private final Map<Application, Integer> sessions = new ConcurrentHashMap<>();

    /** The sessions with this role and the address of this client. */
    public record Application(String role, String address) {}

    /** A session of the application has lost its backend. {@link #settle} must follow. */
    public void doubt(Application application) {
        sessions.merge(application, 1, Integer::sum);
    }

    /** That session has its locks again, or the others have ended. Returns whether no doubt is left. */
    public boolean settle(Application application) {
        return sessions.computeIfPresent(application, (_, count) -> count == 1 ? null : count - 1) == null;
    }

    /** Whether the application must not use the primary now. */
    public boolean isInDoubt(Application application) {
        return !sessions.isEmpty() && sessions.containsKey(application);
    }
}
