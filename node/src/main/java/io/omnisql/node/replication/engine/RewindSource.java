package io.omnisql.node.replication.engine;

import io.omnisql.node.replication.damage.DamageChecks;
import io.omnisql.session.cluster.Primary;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;

/** Lets the pg_rewind of peers read this node's primary, if its copy is intact. */
final class RewindSource implements AutoCloseable {
    private final Vertx vertx;
    private final LocalDatabase database;
    private final DamageChecks damage;
    private final NetClient client;

    RewindSource(Vertx vertx, LocalDatabase database, DamageChecks damage) {
        this.vertx = vertx;
        this.database = database;
        this.damage = damage;
        this.client = vertx.createNetClient();
    }

    /** Takes a connection of a peer's pg_rewind. It waits until this node has checked its copy. Runs on an event loop. */
    void accept(NetSocket peer) {
        Primary source = database.primary();
        if (source == null || damage.mark().isSet()) {
            var _ = peer.close();
            return;
        }
        peer.pause();
        Future.fromCompletionStage(damage.verify(DamageChecks.Purpose.REWIND).isIntact(), vertx.getOrCreateContext())
                .onSuccess(isIntact -> {
                    if (isIntact && source.equals(database.primary())) {
                        database.serveRewind(
                                RewindTunnel.serve(peer, source, client).toCompletionStage());
                    } else {
                        var _ = peer.close();
                    }
                });
    }

    @Override
    public void close() {
        var _ = client.close();
    }
}
