package io.omnisql.session;

import io.omnisql.session.request.Errors;
import io.omnisql.session.state.LostLocks.Application;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Makes sure that an application notices if one of its sessions loses advisory locks. Event loop only. */
final class LockGuard {
    private static final Logger LOG = Logger.getLogger(LockGuard.class);

    private final SessionRegistry registry;
    private final @Nullable Application application;
    private boolean isInDoubt;

    /** @param application null if the session's address does not stand for one */
    LockGuard(SessionRegistry registry, @Nullable Application application) {
        this.registry = registry;
        this.application = application;
    }

    /** Whether the session must wait for the locks of another. */
    boolean mustWait() {
        return application != null && !isInDoubt && registry.lostLocks().isInDoubt(application);
    }

    /** The backend with the session's locks is lost. */
    void doubt() {
        if (application != null && !isInDoubt) {
            isInDoubt = true;
            registry.lostLocks().doubt(application);
        }
    }

    /** The session has its locks again, or its client has left. */
    void settle() {
        if (application != null && isInDoubt) {
            isInDoubt = false;
            release(application);
        }
    }

    /** The session ends with an error. If its locks are in doubt, the application's other sessions end too, as in a restart of PostgreSQL. */
    void fail() {
        if (application == null || !isInDoubt) {
            return;
        }
        isInDoubt = false;
        LOG.warnf(
                "Advisory locks are lost, so the sessions of this role and address end: role=%s address=%s",
                application.role(), application.address());
        var _ = registry.visit(this::isSibling, session -> session.interrupt(Errors.LOCK_OF_OTHER_LOST))
                .onComplete(_ -> release(application));
    }

    private void release(Application settled) {
        if (registry.lostLocks().settle(settled)) {
            var _ = registry.visit(this::isSibling, Session::clusterChanged);
        }
    }

    private boolean isSibling(Session other) {
        return application != null && application.equals(other.lockGuard().application);
    }
}
