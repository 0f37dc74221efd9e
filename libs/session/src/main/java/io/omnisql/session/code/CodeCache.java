package io.omnisql.session.code;

import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.request.Errors;
import io.omnisql.session.server.Server;
import io.omnisql.session.server.Target;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link StoredCode} of one database at the primary or at one standby, for all sessions of the node. It is valid until the server's {@link
 * Replication#catalogVersion} changes. One session then reads what has changed, and the others wait for its result. Thread-safe.
 */
public final class CodeCache {
    private static final Duration READ_MAX = Duration.ofSeconds(30);

    /** After this time without progress another session takes a read over. The client of the first one may have stopped it. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    /** After a needless read, {@link #readAhead} pauses this long, because temporary tables change the version all the time. */
    private static final Duration AHEAD_PAUSE = Duration.ofSeconds(1);

    private final String database;
    private final CodeCaches all;
    private final AtomicReference<@Nullable CodeReader> reader = new AtomicReference<>();
    private final AtomicReference<Entry> entry = new AtomicReference<>(Entry.invalid(CodeSnapshot.EMPTY));
    private volatile @Nullable Attempt lastAttempt;
    private volatile boolean isUsed;

    /** The last read at this version of the node's own server, and whether any read at that version has found other code. */
    private record Attempt(long nodeVersion, long endNanos, boolean foundChange) {}

    /** The result of a read that has begun at this time, when the server had at least this version. */
    private record Entry(@Nullable Server server, long version, long startNanos, CodeSnapshot snapshot) {
        static Entry invalid(CodeSnapshot snapshot) {
            return new Entry(null, Replication.CATALOG_CHANGING, 0, snapshot);
        }

        Entry validAt(long later) {
            return new Entry(server, Math.max(version, later), startNanos, snapshot);
        }
    }

    CodeCache(String database, CodeCaches all) {
        this.database = database;
        this.all = all;
    }

    /** The code as it was last read. */
    public StoredCode latest() {
        noteUse();
        return entry.get().snapshot.code();
    }

    /** The code that the target's last request has seen; null if it must be {@link #read}. */
    public @Nullable StoredCode current(Target target) {
        noteUse();
        Entry known = entry.get();
        long version = target.catalogVersion();
        boolean isValid = version != Replication.CATALOG_CHANGING
                && known.version >= version
                && target.server().equals(known.server);
        return isValid && target.loss() == null ? known.snapshot.code() : null;
    }

    /** Returns the current code, for which it may ask the target. Fails with {@link Errors#DATABASE_REPLACED} after a renaming. */
    public Future<StoredCode> read(Target idle) {
        return new Need(idle, () -> current(idle) == null, READ_MAX).meet();
    }

    /**
     * Reads the code if this node has seen a change of a catalog since the last read. The target learns of another session's change only
     * with its next answer, which is too late for a request that must wait because of its code.
     *
     * @param mayPause whether a needless read puts off the next one
     */
    public Future<?> readAhead(Target idle, boolean mayPause, Duration limit) {
        return new Need(idle, () -> mayBeOutdated(idle, mayPause), limit).meet();
    }

    /** Whether {@link #readAhead} would ask the target. */
    public boolean mayBeOutdated(Target idle, boolean mayPause) {
        Attempt last = lastAttempt;
        if (last == null) {
            return true;
        }
        long version = nodeVersion(idle);
        Entry known = entry.get();
        if (version != Replication.CATALOG_CHANGING
                && known.version >= version
                && idle.server().equals(known.server)) {
            return false; // An answer has brought the news before the node's own log.
        }
        return (version != last.nodeVersion || version == Replication.CATALOG_CHANGING)
                && (!mayPause || last.foundChange || System.nanoTime() - last.endNanos > AHEAD_PAUSE.toNanos());
    }

    private static long nodeVersion(Target target) {
        return target.server().servers().replication().catalogVersion();
    }

    /** A session needs newer code. Any read at its server that begins later gives it that. */
    private final class Need {
        private final Target idle;
        private final BooleanSupplier isOpen;
        private final Duration limit;
        private final long version;
        private final long sinceNanos = System.nanoTime();

        Need(Target idle, BooleanSupplier isOpen, Duration limit) {
            this.idle = idle;
            this.isOpen = isOpen;
            this.limit = limit;
            this.version = idle.catalogVersion();
        }

        Future<StoredCode> meet() {
            if (!isOpen.getAsBoolean()) {
                return Future.succeededFuture(latest());
            }
            if (idle.loss() != null || System.nanoTime() - sinceNanos > READ_MAX.toNanos()) {
                return Future.failedFuture("The stored code was not read");
            }
            Entry known = entry.get();
            if (idle.server().equals(known.server) && known.startNanos - sinceNanos > 0) {
                entry.compareAndSet(known, known.validAt(version));
                return Future.succeededFuture(known.snapshot.code());
            }
            CodeReader other = reader.get();
            if (other != null && other.isWorking(idle.server(), SILENCE_MAX)) {
                return Stages.within(idle.loop(), SILENCE_MAX, Stages.onLoop(idle.loop(), other.ended()), true)
                        .compose(_ -> meet());
            }
            var own = new CodeReader(idle, database, all.budget(), limit);
            return reader.compareAndSet(other, own) ? run(own, idle) : meet();
        }
    }

    private Future<StoredCode> run(CodeReader own, Target idle) {
        long startNanos = System.nanoTime();
        long nodeVersion = nodeVersion(idle);
        boolean isOwnPrimary = idle.server() instanceof Server.OfTerm primary && primary.isHere();
        long version = isOwnPrimary ? Math.max(nodeVersion, idle.catalogVersion()) : idle.catalogVersion();
        CodeSnapshot before = entry.get().snapshot;
        return own.read(before)
                .andThen(read -> {
                    if (read.succeeded()) {
                        publish(idle.server(), version, startNanos, read.result());
                    }
                    Target.Loss loss = idle.loss();
                    if (read.succeeded() || loss == null || loss.isStalled()) { // Otherwise the next session must try.
                        noteAttempt(
                                nodeVersion,
                                read.succeeded() && !read.result().digest().equals(before.digest()));
                    }
                    reader.compareAndSet(own, null);
                    own.end();
                })
                .map(CodeSnapshot::code);
    }

    private void publish(Server server, long version, long startNanos, CodeSnapshot snapshot) {
        entry.updateAndGet(known -> known.server != null && known.startNanos - startNanos > 0
                ? known // Another session has taken the read over.
                : new Entry(
                        server,
                        server.equals(known.server) ? Math.max(version, known.version) : version,
                        startNanos,
                        snapshot));
        all.count(this, entry.get().snapshot.heapBytes());
    }

    private void noteUse() {
        if (!isUsed) {
            isUsed = true;
        }
    }

    /** Whether a session has asked for the code since the last call. */
    boolean takeUse() {
        boolean wasUsed = isUsed;
        isUsed = false;
        return wasUsed;
    }

    /** Frees the code. Until the next read it counts as unknown. */
    void evict() {
        entry.set(Entry.invalid(CodeSnapshot.unread("")));
        lastAttempt = null;
    }

    private void noteAttempt(long nodeVersion, boolean foundChange) {
        Attempt last = lastAttempt;
        boolean repeatsFind = last != null
                && last.foundChange
                && last.nodeVersion == nodeVersion
                && nodeVersion != Replication.CATALOG_CHANGING;
        lastAttempt = new Attempt(nodeVersion, System.nanoTime(), repeatsFind || foundChange);
    }
}
