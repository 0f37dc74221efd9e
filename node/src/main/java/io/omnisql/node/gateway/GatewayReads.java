package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Await;
import io.omnisql.node.gateway.GatewayMessages.Offer;
import io.omnisql.node.gateway.GatewayMessages.Shown;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Standby;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A member's side of {@link MemberServers}: it tells gateways what its PostgreSQL shows. Thread-safe. */
record GatewayReads(Replication replication) {
    Offer offer(boolean takesReads) {
        Standby standby = replication.standby();
        Shown shown = shown(replication.appliedIndex());
        var run = standby != null && standby.equals(replication.standby()) ? standby.run() : null;
        return new Offer(run, shown, takesReads);
    }

    /** A standby that has not reached the index in time says how far it is, which may be enough for some of the reads. */
    CompletionStage<Shown> await(Await call) {
        if (!runs(call)) {
            return refusal();
        }
        ReadLevel level = call.confirms() ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL;
        long deadline = System.nanoTime() + call.waitMax().toNanos();
        return replication
                .awaitRead(new ReadRequest(level, call.index(), Duration.ZERO, deadline))
                .thenCompose(grant -> {
                    Shown shown =
                            shown(grant instanceof ReadGrant.Local(long index) ? index : replication.appliedIndex());
                    boolean holds = grant instanceof ReadGrant.Local || (call.standby() != null && !call.confirms());
                    return holds && runs(call) ? CompletableFuture.completedStage(shown) : refusal();
                });
    }

    /** The version is read after the index, so that it covers it. */
    private Shown shown(long index) {
        return new Shown(index, replication.catalogVersion());
    }

    private boolean runs(Await call) {
        Primary primary = replication.primary();
        Standby standby = replication.standby();
        return call.standby() == null
                ? primary != null && primary.term().id() == call.term()
                : standby != null && standby.run().equals(call.standby());
    }

    private static CompletionStage<Shown> refusal() {
        return CompletableFuture.failedStage(new IOException("this member cannot serve the reads now"));
    }
}
