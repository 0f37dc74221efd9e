package io.omnisql.router.commit;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Row;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Waits for the second phase of commits, or runs it. */
public final class PreparedParts {
    /** If the coordinator has failed, a resolver needs a few seconds. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private PreparedParts() {}

    /**
     * Returns when all groups show the transactions that this home has committed before the call. Throws {@link SqlFailure} if a group does
     * not answer, or takes more than 30 seconds.
     */
    public static void awaitCommitted(Catalog catalog, int home) {
        for (int group : catalog.layout().groups()) {
            if (group != home) {
                awaitCommitted(catalog.groups(), home, group);
            }
        }
    }

    private static void awaitCommitted(Groups groups, int home, int group) {
        Deadline deadline = Deadline.after(WAIT_MAX);
        Set<Decision> open = new HashSet<>(prepared(groups, group));
        open.removeIf(decision -> decision.home() != home);
        while (!open.isEmpty()
                && !groups.ask(home, system -> Decision.committedAmong(open, home, system))
                        .isEmpty()) {
            boolean hasProgress = open.retainAll(prepared(groups, group));
            if (!hasProgress && !deadline.pause()) {
                throw Groups.unavailable(group, "a committed transaction is still prepared there");
            }
        }
    }

    /** Ends this group's prepared parts of these transactions. Throws {@link SqlFailure} if another session is just ending one. */
    public static void complete(Groups groups, int group, Set<Decision> decisions) {
        for (Row part : groups.ask(group, system -> system.execute(Decision.PREPARED))) {
            Decision.of(part.text(0))
                    .filter(decisions::contains)
                    .ifPresent(decision -> decision.resolve(groups, group, part.text(0)));
        }
    }

    private static Set<Decision> prepared(Groups groups, int group) {
        return groups.ask(group, system -> Decision.preparedIn(List.of(system)));
    }
}
