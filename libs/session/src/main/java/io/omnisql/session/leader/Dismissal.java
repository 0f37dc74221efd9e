package io.omnisql.session.leader;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.session.grace.Claim;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Ends all sessions of a term so that they can go on in the next. Backends end one by one, so a waiting request could get the lock of a
 * session that will claim it. Therefore none ends before all requests that could commit have stopped, and all links are silent. Blocks.
 */
record Dismissal(PrimarySessions.Tenure tenure) {
    private static final Logger LOG = Logger.getLogger(Dismissal.class);
    private static final Duration STEP_MAX = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(5);

    /** A request that waits for no lock gets this long to end by itself. */
    private static final Duration PATIENCE = Duration.ofMillis(100);

    private static final String WORKING = """
            SELECT pid, coalesce(wait_event_type = 'Lock', false) FROM pg_stat_activity
            WHERE pid = ANY (?::int[]) AND wait_event_type IS DISTINCT FROM 'Client'""";

    private record Working(int processId, boolean waitsForLock) {}

    void run() {
        CompletableFuture<Void> allSilent = tenure.handover().dismiss();
        List<PrimaryLink> links = List.copyOf(tenure.links());
        boolean keepsLocks = stopCommits(links);
        try {
            if (keepsLocks) {
                Listeners.flush(links, Claim.END);
            }
        } catch (IOException e) {
            LOG.infof("A listener ends with this leader: cause=%s", e.getMessage());
        }
        try {
            Blocking.await(tenure.primary().barrier(), STEP_MAX, "WAL is undecided");
            await(links.stream().map(link -> link.dismiss(keepsLocks)).toList());
        } catch (IOException e) {
            LOG.infof("The sessions end as in a failover: cause=%s", e.getMessage());
        } finally {
            allSilent.complete(null);
        }
    }

    /** Returns whether nothing can commit any more. Otherwise no session may claim anything. */
    private boolean stopCommits(List<PrimaryLink> links) {
        try {
            Map<Integer, PrimaryLink> committers = new ConcurrentHashMap<>();
            await(links.stream()
                    .map(link -> link.freeze().thenAccept(found -> found.ifPresent(id -> committers.put(id, link))))
                    .toList());
            stop(committers);
            return true;
        } catch (IOException e) {
            LOG.warnf("Locks and listeners end with this leader: cause=%s", e.getMessage());
            links.forEach(PrimaryLink::forfeit);
            return false;
        }
    }

    /** A backend that has just got its request still seems to wait for its client, so all must rest at two looks in a row. */
    private void stop(Map<Integer, PrimaryLink> committers) throws IOException {
        String processIds = array(committers.keySet());
        long beginNanos = System.nanoTime();
        for (int looksAtRest = committers.isEmpty() ? 2 : 0; looksAtRest < 2; LockSupport.parkNanos(POLL.toNanos())) {
            Duration waited = Duration.ofNanos(System.nanoTime() - beginNanos);
            List<Working> working = tenure.replication()
                    .queries()
                    .list(WORKING, row -> new Working(row.getInt(1), row.getBoolean(2)), processIds);
            looksAtRest = working.isEmpty() ? looksAtRest + 1 : 0;
            if (!working.isEmpty() && waited.compareTo(STEP_MAX) > 0) {
                throw new IOException("A request ignores its cancellation");
            }
            List<Integer> due = working.stream()
                    .filter(each -> each.waitsForLock || waited.compareTo(PATIENCE) > 0)
                    .map(Working::processId)
                    .toList();
            cancel(due, committers);
        }
    }

    private void cancel(List<Integer> processIds, Map<Integer, PrimaryLink> committers) throws IOException {
        if (!processIds.isEmpty()) {
            await(committers.entrySet().stream()
                    .filter(each -> processIds.contains(each.getKey()))
                    .map(each -> each.getValue().mute())
                    .toList());
            tenure.replication()
                    .queries()
                    .execute("SELECT pg_cancel_backend(pid) FROM unnest(?::int[]) AS pid", array(processIds));
        }
    }

    private static String array(Collection<Integer> processIds) {
        return processIds.stream().map(String::valueOf).collect(Collectors.joining(",", "{", "}"));
    }

    private static void await(List<? extends CompletableFuture<?>> steps) throws IOException {
        Blocking.await(
                CompletableFuture.allOf(steps.toArray(CompletableFuture[]::new)), STEP_MAX, "An event loop is busy");
    }
}
