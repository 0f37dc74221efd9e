package io.omnisql.node.replication.engine;

import io.omnisql.node.log.replica.AppliedIndex;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.reads.Reads;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Grants a read when PostgreSQL shows the commits that it needs. A primary shows a commit a moment after it is decided. */
record VisibleReads(Reads reads, AppliedIndex appliedIndex, LocalDatabase database) {
    /** Only a read that must be as recent as other nodes waits for the visibility: the primary's own clients see their commits. */
    CompletionStage<ReadGrant> await(ReadRequest request) {
        CompletionStage<ReadGrant> applied = reads.await(request);
        if (request.level() != ReadLevel.LINEARIZABLE
                && request.notBefore() == 0
                && request.maxStaleness().isZero()) {
            return applied;
        }
        return applied.thenCompose(grant -> {
            RunningPrimary primary = database.running();
            return primary == null || grant instanceof ReadGrant.Refused
                    ? CompletableFuture.completedFuture(grant)
                    : visible(primary, request);
        });
    }

    private CompletionStage<ReadGrant> visible(RunningPrimary primary, ReadRequest request) {
        long index = appliedIndex.get();
        return primary.awaitVisible()
                .toCompletableFuture()
                .orTimeout(request.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS)
                // When the term has ended, the next run of PostgreSQL shows these commits before it admits anybody.
                .handle((visible, failure) -> failure instanceof TimeoutException
                        ? new ReadGrant.Refused(
                                SqlError.of("57P03", "this node's PostgreSQL did not show the decided commits in time"))
                        : new ReadGrant.Local(index));
    }
}
