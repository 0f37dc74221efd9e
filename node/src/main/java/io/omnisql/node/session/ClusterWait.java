package io.omnisql.node.session;

import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.reads.ReadGrant;
import io.omnisql.node.replication.reads.ReadLevel;
import io.omnisql.node.replication.reads.ReadRequest;
import io.omnisql.node.session.backend.SessionState;
import io.omnisql.node.session.routing.ClientSettings;
import io.omnisql.node.session.routing.Request;
import io.omnisql.node.session.routing.Route;
import io.omnisql.node.session.routing.Route.Freshness;
import io.omnisql.node.session.routing.Router;
import io.omnisql.node.session.routing.Site;
import io.omnisql.node.session.wire.Stages;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one request waits for before it runs: a server that it can use, and data that satisfies its read level. The waits share the
 * session's timeout. Event loop only.
 */
final class ClusterWait {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final Future<ReadGrant> GRANTED = Future.succeededFuture(new ReadGrant.Local(0));

    private final Session session;
    private final Replication replication;

    /** The sites whose servers have just failed the request. */
    private final Set<Site> unreachable = EnumSet.noneOf(Site.class);

    private boolean needsPrimary;
    private long sinceNanos;

    ClusterWait(Session session, long arrivalNanos) {
        this.session = session;
        this.replication = session.shared().replication();
        this.sinceNanos = arrivalNanos;
    }

    /** The route of the request or of a later part, with the servers that it can use now. */
    Route route(Request part, @Nullable Site block) {
        return Router.route(
                part, session.state().view(block), session.shared().servers().view(unreachable));
    }

    /** Keeps the request from this site until after the next pause. */
    void avoid(Site site) {
        unreachable.add(site);
    }

    /** Keeps the request from the standby for good. */
    void requirePrimary() {
        needsPrimary = true;
        avoid(Site.STANDBY);
    }

    /** Whether the request has turned out to do something that a standby cannot. */
    boolean needsPrimary() {
        return needsPrimary;
    }

    /** Gives the request its whole timeout again. */
    void restart() {
        sinceNanos = System.nanoTime();
    }

    /** Why the request must not wait for a server any longer; null if it may. */
    @Nullable
    SqlError refusal(ClientSettings settings) {
        SqlError timeout = replication.isReadReplica() ? Errors.NO_POSTGRES : Errors.NO_LEADER;
        return replication.unavailability().orElse(deadlineNanos(settings) - System.nanoTime() > 0 ? null : timeout);
    }

    /** Completes when it is time to try the servers again. */
    Future<Void> pause() {
        unreachable.removeIf(site -> site == Site.LEADER || !needsPrimary);
        Promise<Void> over = Promise.promise();
        long _ = Stages.schedule(session.loop(), RETRY_INTERVAL, over::complete);
        return over.future();
    }

    /** Completes when this node's data are fresh enough for the part; usually it is complete already. */
    Future<ReadGrant> freshness(Route.Run run, Request part) {
        ClientSettings settings = run.settings();
        SessionState state = session.state();
        if (run.freshness() == Freshness.OWN_NODE) {
            long index = Math.max(settings.notBefore(), state.writtenIndex());
            return await(
                    new ReadRequest(settings.readLevel(), index, settings.maxStaleness(), deadlineNanos(settings)));
        }
        if (run.freshness() != Freshness.ANY && settings.notBefore() > state.seenIndex()) {
            return awaitIndex(settings.notBefore(), settings);
        }
        // The node that hands out a token tries to show the write itself. The token is valid in any case.
        return part.showsAppliedIndex()
                ? awaitIndex(state.writtenIndex(), settings).compose(any -> GRANTED)
                : GRANTED;
    }

    private Future<ReadGrant> awaitIndex(long index, ClientSettings settings) {
        return await(new ReadRequest(ReadLevel.LOCAL, index, Duration.ZERO, deadlineNanos(settings)));
    }

    private Future<ReadGrant> await(ReadRequest read) {
        return Stages.onLoop(session.loop(), replication.awaitRead(read));
    }

    private long deadlineNanos(ClientSettings settings) {
        return sinceNanos + settings.timeout().toNanos();
    }
}
