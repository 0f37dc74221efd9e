package io.omnisql.session.sharing;

import io.omnisql.session.cluster.Replication;
import io.omnisql.session.leader.Control;
import io.omnisql.session.pool.Tie;
import io.omnisql.session.pool.Urgency;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.server.Target;
import io.omnisql.session.state.StateCopy;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A backend of a {@link BackendPool}, and the session that has it now. Event loop only. */
final class Lease implements Target.Observer {
    private final BackendPool pool;
    private final Target target;
    private final Control.Admitted admitted;
    private final boolean isLent;
    private @Nullable Borrower holder;
    private @Nullable SessionKind kind;
    private boolean isAnnounced;

    /** Set while the pool may take it. */
    private @Nullable Tie tie;

    /** The version of the catalog that the backend's prepared statements are known to fit. */
    private long statementsVersion;

    Lease(BackendPool pool, Target target, Control.Admitted admitted, Urgency urgency) {
        this.pool = pool;
        this.target = target;
        this.admitted = admitted;
        this.isLent = admitted.isReserved() && urgency != Urgency.NONE;
        this.statementsVersion = admitted.catalogVersion();
        pool.added();
        target.observe(this);
    }

    Target target() {
        return target;
    }

    Control.Admitted admitted() {
        return admitted;
    }

    /** Whether its place is only for one urgent request. */
    boolean isLent() {
        return isLent;
    }

    /** While the server has places, a client that logs in gets the process id of its backend. */
    void grant(Borrower borrower, boolean isLogin) {
        holder = borrower;
        isAnnounced = isLogin && (kind == null || !pool.isFull());
    }

    boolean isAnnounced() {
        return isAnnounced;
    }

    /** That of the sessions which can take it over; null if none can. */
    @Nullable
    SessionKind kind() {
        return kind;
    }

    void setKind(@Nullable SessionKind next) {
        kind = next;
    }

    /** Lets the pool take it, possibly at once. */
    void offer(Tie strength) {
        retain();
        tie = strength;
        if (strength == Tie.ABANDONED) {
            takeFromHolder();
        }
        // A client may pass the id that it knows to pg_cancel_backend.
        pool.idle(this, isAnnounced && strength != Tie.ABANDONED ? null : kind, strength);
    }

    /** Reverses {@link #offer}. */
    void retain() {
        if (tie != null) {
            pool.busy(this, tie);
            tie = null;
        }
    }

    boolean isOffered() {
        return tie != null;
    }

    /** The session forgets the backend. */
    void takeFromHolder() {
        if (holder != null) {
            holder.gaveUp(this);
            holder = null;
            target.setOwner(Runnable::run);
            target.setPaused(false);
        }
    }

    /** Lets the session find the tie of {@link Tie#UNKNOWN}. */
    void survey() {
        if (holder != null) {
            holder.survey();
        }
    }

    /**
     * Removes what the last client has left, and sets these settings. A prepared statement stays only if the next client has the same, and
     * preparing it again would give the same. Fails if PostgreSQL refuses a setting.
     */
    Future<Void> reset(Map<String, String> settings, Map<String, Prepared> statements, Duration limit) {
        boolean hasSameSettings =
                !target.traces().hasChangedSettings() && target.settings().equals(settings);
        boolean keepsPlans = hasSameSettings && !target.traces().hasPlannedFunctions();
        target.forgetTraces();
        return StateCopy.reset(target, settings, hasSameSettings ? statements : Map.of(), keepsPlans, limit)
                .onSuccess(_ -> {
                    long version = target.catalogVersion();
                    boolean fit = version == statementsVersion && version != Replication.CATALOG_CHANGING;
                    target.statements()
                            .replaceAll((name, _) ->
                                    fit ? statements.getOrDefault(name, Prepared.OBSOLETE) : Prepared.OBSOLETE);
                    statementsVersion = version;
                });
    }

    @Override
    public void claimed(Duration waited) {
        pool.claimed(waited);
    }

    @Override
    public void ended() {
        retain();
        pool.ended();
    }
}
