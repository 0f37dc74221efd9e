package io.omnisql.node.runtime;

import io.omnisql.node.api.admin.LogAdmin;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.replication.snapshot.Snapshots;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Executes the requests of the admin API about the log and snapshots. */
record NodeLogAdmin(AdministeredNode node) implements LogAdmin {
    private static final Duration TRIM_MAX = Duration.ofSeconds(5);

    @Override
    public Reply takeSnapshot() {
        return node.withComponents(running -> {
            try {
                running.replicator().snapshots().take();
                Snapshots.Progress progress = running.replicator().snapshots().progress();
                return new Reply.Done(Map.of(
                        "appliedIndex", running.replicator().appliedIndex(),
                        "taking", progress.isTaking(),
                        "bytes", progress.servedBytes()));
            } catch (IOException refused) {
                return Reply.unavailable("no_snapshot", String.valueOf(refused.getMessage()));
            }
        });
    }

    @Override
    public Reply trim() {
        return node.withComponents(running -> {
            long goal = running.storeApplied(0);
            boolean _ = running.loop().trim(goal);
            var _ = running.watch().await(status -> status.compactedIndex() >= goal, TRIM_MAX);

            return new Reply.Done(Map.of(
                    "goal", goal, "trimmedIndex", running.watch().current().compactedIndex()));
        });
    }
}
