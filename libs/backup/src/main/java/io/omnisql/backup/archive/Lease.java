package io.omnisql.backup.archive;

import static java.lang.System.Logger.Level.WARNING;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.RetryingStore;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the retention from deleting a base backup and the WAL after it while a restore reads them. It is an empty object whose name
 * says when it ends, so the lease of a lost node ends by itself. A restore that may only read goes on without one. Thread-safe.
 */
public final class Lease implements AutoCloseable {
    /** The age at which a lease ends. */
    public static final Duration VALIDITY = Duration.ofDays(2);

    private static final System.Logger LOG = System.getLogger(Lease.class.getName());
    private static final Duration RENEWAL = Duration.ofHours(1);
    private static final Pattern NAME = Pattern.compile("lease\\.(\\d{1,12})\\.[0-9a-f-]+\\.(.+)");

    private final ObjectStore store;
    private final String root;
    private final String backupId;
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("restore-lease").daemon().factory());
    private @Nullable String key; // Guarded by this.

    /** A lease in the store. {@code until} is by the clock of the restoring machine, and {@code storedAt} by that of the store. */
    record Stored(String key, Instant until, Instant storedAt, String backupId) {
        /** Both clocks must agree, unless one has given a date that cannot be true. */
        boolean hasEnded(ClusterTime time) {
            List<Instant> renewals = Stream.of(until.minus(VALIDITY), storedAt)
                    .filter(date -> !time.isFuture(date))
                    .toList();
            return !renewals.isEmpty()
                    && renewals.stream().allMatch(date -> time.reached().isAfter(date.plus(VALIDITY)));
        }
    }

    Lease(ObjectStore store, String root, String backupId) {
        this.store = store;
        this.root = root;
        this.backupId = backupId;
        renew();
        var _ = renewals.scheduleWithFixedDelay(
                this::renew, RENEWAL.toSeconds(), RENEWAL.toSeconds(), TimeUnit.SECONDS);
    }

    static List<Stored> list(ObjectStore store, String root) throws IOException {
        List<Stored> leases = new ArrayList<>();
        for (String each : store.list(root)) {
            Matcher name = NAME.matcher(each);
            if (name.matches()) {
                Instant until = Instant.ofEpochSecond(Long.parseLong(name.group(1)));
                // A lease that has gone since the listing may have been renewed.
                Instant storedAt = store.storedAt(root + each).orElse(Instant.MAX);
                leases.add(new Stored(root + each, until, storedAt, name.group(2)));
            }
        }
        return leases;
    }

    private synchronized void renew() {
        String next = root + "lease." + Instant.now().plus(VALIDITY).getEpochSecond() + "." + UUID.randomUUID() + "."
                + backupId;
        try {
            RetryingStore.failingOnRefusal(store).put(next, new byte[0]);
            release(key);
            key = next;
        } catch (IOException e) {
            LOG.log(
                    WARNING,
                    "The restore has no new lease, so the retention may delete its base backup: cause="
                            + e.getMessage());
        }
    }

    private void release(@Nullable String held) {
        try {
            if (held != null) {
                store.delete(held);
            }
        } catch (IOException e) {
            LOG.log(WARNING, "The lease of a restore stays until it ends: cause=" + e.getMessage());
        }
    }

    /** Stops the renewals, but leaves the lease in the store for the next attempt. */
    public void suspend() {
        var _ = renewals.shutdownNow();
    }

    /** Ends the suspended lease of an earlier attempt at the same location, as soon as this one is stored. */
    public synchronized void replace(Lease earlier) {
        if (key == null) {
            key = earlier.key();
        } else {
            release(earlier.key());
        }
    }

    private synchronized @Nullable String key() {
        return key;
    }

    /** Ends the lease. */
    @Override
    public void close() {
        suspend();
        release(key());
    }
}
