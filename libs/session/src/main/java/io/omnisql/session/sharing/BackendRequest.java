package io.omnisql.session.sharing;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.leader.Control;
import io.omnisql.session.pool.Ticket;
import io.omnisql.session.pool.Urgency;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.Targets;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One session's wait for a backend of a {@link BackendPool}, until that is ready for the session. Event loop only. */
final class BackendRequest {
    /** How the session prepares a backend. */
    interface Purpose {
        /** That of the backends which it can take over; null for none. */
        @Nullable
        SessionKind kind();

        /** Whether it may have a reserved place. */
        default Urgency urgency() {
            return Urgency.NONE;
        }

        /** Whether it goes before the queue, because all in the queue wait for the end of a grace period. */
        default boolean hasClaim() {
            return false;
        }

        /** Starts a new backend. */
        Future<Targets.Opened> start(Target target, Ticket ticket);

        /** Resets another client's backend. Fails if that does not suit the session. */
        Future<Targets.Opened> adopt(Lease lease);

        /** The backend is the session's from now on. It has no lease if its server could not read the {@link Ticket}. */
        void finish(Targets.Opened opened, @Nullable Lease lease, boolean isNew);
    }

    private final Targets targets;
    private final BackendPools pools;
    private final BackendPool pool;
    private final Purpose purpose;
    private final Promise<Targets.Opened> result = Promise.promise();
    private final long sinceNanos = System.nanoTime();
    private final long timer;

    /** The backend that is being started or reset. */
    private @Nullable Target candidate;

    private boolean mayAdopt = true;
    private boolean isLate;
    private boolean isOver;

    BackendRequest(Targets targets, BackendPools pools, BackendPool pool, Purpose purpose, Duration timeout) {
        this.targets = targets;
        this.pools = pools;
        this.pool = pool;
        this.purpose = purpose;
        this.timer = Stages.schedule(targets.loop(), timeout, this::timedOut);
    }

    /** Fails like {@link Borrower#open}. */
    Future<Targets.Opened> run() {
        pools.beginWait();
        if (purpose.hasClaim()) {
            pool.tryNow(this);
        } else {
            pool.want(this);
        }
        return result.future();
    }

    String role() {
        return targets.role();
    }

    @Nullable
    SessionKind kind() {
        return mayAdopt ? purpose.kind() : null;
    }

    Urgency urgency() {
        return purpose.urgency();
    }

    boolean isOver() {
        return isOver;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    void start(Ticket ticket) {
        Target target = targets.create(pool.server());
        candidate = target;
        var _ = purpose.start(target, ticket).onComplete(opened -> {
            if (isOver) {
                return;
            }
            candidate = null;
            Control.Admitted admitted = opened.succeeded() ? target.admitted() : null;
            Lease lease = admitted == null ? null : new Lease(pool, target, admitted, urgency());
            if (target.foundNoPlace()) {
                pool.refused(this);
                waitAgain();
                return;
            }
            if (opened.succeeded()) {
                pools.countStart();
                succeed(opened.result(), lease, true);
            } else {
                fail(opened.cause());
            }
            pool.started(this, lease);
        });
    }

    void adopt(Lease lease) {
        Target target = lease.target();
        candidate = target;
        targets.supervise(target);
        var _ = purpose.adopt(lease).onComplete(opened -> {
            if (isOver) {
                return;
            }
            candidate = null;
            if (opened.succeeded()) {
                pools.countReuse();
                succeed(opened.result(), lease, false);
            } else {
                mayAdopt = false;
                replace(target);
            }
        });
    }

    private void replace(Target unsuitable) {
        if (isLate) {
            unsuitable.close(true);
            pool.tryNow(this);
        } else {
            pool.want(this); // First, so that the place of the backend is not given to a later request.
            unsuitable.close(true);
        }
    }

    private void waitAgain() {
        if (isLate) {
            giveUp();
        } else {
            pool.want(this);
        }
    }

    /** A request that has only waited for other starts, or may have a reserved place, makes an attempt of its own. */
    private void timedOut() {
        isLate = true;
        if (!pool.withdraw(this)) {
            return;
        }
        if (!pool.mayTry(role())) {
            giveUp();
        } else {
            pool.tryNow(this);
        }
    }

    private void giveUp() {
        pools.countTimeout();
        fail(
                new SqlFailure(
                        SqlError.withHint(
                                SqlState.TOO_MANY_CONNECTIONS,
                                "no backend became free within omnisql.timeout: pinned sessions and open transactions hold all of max_connections",
                                "Nothing was done. The pool of this session has " + pool.backends() + " backends, and "
                                        + pool.pinned()
                                        + " of them belong to idle, pinned sessions. \"omnisql sessions\" lists the sessions of all nodes.")));
        pool.decide();
    }

    /** Fails it if its server has been replaced. */
    void clusterChanged() {
        if (!isOver && !pool.server().isCurrent()) {
            cancel();
            result.fail("The server was lost");
        }
    }

    /** Ends it without a result. */
    void cancel() {
        if (!isOver) {
            end();
            pool.withdraw(this);
            if (candidate != null) {
                candidate.close(false);
                pool.started(this, null);
            }
        }
    }

    private void succeed(Targets.Opened opened, @Nullable Lease lease, boolean isNew) {
        end();
        purpose.finish(opened, lease, isNew);
        result.complete(opened);
    }

    private void fail(Throwable cause) {
        end();
        result.fail(cause);
    }

    private void end() {
        isOver = true;
        targets.loop().owner().cancelTimer(timer);
        pools.endWait(System.nanoTime() - sinceNanos);
    }
}
