package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.Sockets;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The sessions that gateways have at this node's standby. They end with its run. Thread-safe. */
public final class StandbySessions {
    /** Gateways learn within this time that the node is draining. */
    private static final Duration NOTICE = Duration.ofSeconds(1);

    private final Replication replication;
    private final Sockets sockets;
    private final PrimarySessions.Gate gate;
    private final Set<StandbyLink> links = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopped;

    /** The caller must call {@link #clusterChanged} after each change of the standby. */
    public StandbySessions(Replication replication, Sockets sockets, PrimarySessions.Gate gate) {
        this.replication = replication;
        this.sockets = sockets;
        this.gate = gate;
    }

    /** Opens a session with this StartupMessage, on the event loop. Fails unless the standby has that run. */
    Future<Link> open(Context loop, UUID run, Buffer startup) {
        Standby standby = standby(run);
        return standby == null
                ? Future.failedFuture("This node does not run that standby")
                : gate.open(loop, standby, startup, () -> connect(loop, standby, startup));
    }

    private Future<Link> connect(Context loop, Standby standby, Buffer startup) {
        return sockets.connect(standby.socketAddress(), startup).map(postgres -> {
            var link = new StandbyLink(loop, this, standby, postgres);
            links.add(link);
            link.clusterChanged();
            postgres.write(startup);
            return link;
        });
    }

    /** Cancels the statement of a backend. Completes when PostgreSQL has handled the request. */
    Future<Void> cancel(UUID run, CancelKey key) {
        Standby standby = standby(run);
        return standby == null
                ? Future.succeededFuture()
                : Sockets.sendOnly(sockets.connect(standby.socketAddress()), key.request());
    }

    /** Ends the sessions of a run that is over. */
    public void clusterChanged() {
        links.forEach(StandbyLink::clusterChanged);
    }

    /** Ends all sessions without an error, so that their clients move on. */
    public void stop() {
        isStopped = true;
        clusterChanged();
    }

    /** Completes when the gateways have learned of a drain that begins now, and the transactions that are open then have ended. */
    public CompletionStage<Void> openTransactionsEnded() {
        if (links.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return new CompletableFuture<Boolean>()
                .completeOnTimeout(true, NOTICE.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(_ -> CompletableFuture.allOf(
                        links.stream().map(StandbyLink::transactionEnded).toArray(CompletableFuture[]::new)));
    }

    Replication replication() {
        return replication;
    }

    boolean isCurrent(Standby standby) {
        return !isStopped && standby.equals(replication.standby());
    }

    void closed(StandbyLink link) {
        links.remove(link);
    }

    private @Nullable Standby standby(UUID run) {
        Standby standby = replication.standby();
        return standby != null && standby.run().equals(run) && !isStopped ? standby : null;
    }
}
