package io.omnisql.node.session.backend;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whether a write in a database may change its session through a function that no statement names, such as that of a trigger or a default.
 * Then every write needs a {@link Survey}. The sessions of a node share the answer. Thread-safe.
 */
public final class ImplicitCalls {
    /** A client of another node may define a trigger, so one session asks again after this time. */
    private static final Duration MEMORY = Duration.ofSeconds(10);

    private volatile boolean mayChangeSession;

    // Guarded by this.
    private boolean isKnown;
    private long askedNanos;
    private long definitions;

    /** The calls of each database. */
    public static final class ByDatabase {
        private static final int DATABASES_MAX = 1_000;

        private final Map<String, ImplicitCalls> known = new ConcurrentHashMap<>();

        /** Those of the database with this name. */
        public ImplicitCalls of(String database) {
            if (known.size() >= DATABASES_MAX) {
                known.clear();
            }
            return known.computeIfAbsent(database, name -> new ImplicitCalls());
        }
    }

    boolean mayChangeSession() {
        return mayChangeSession;
    }

    /** A transaction that may have defined a trigger or a function has ended. */
    synchronized void forget() {
        isKnown = false;
        definitions++;
    }

    /** Whether the caller must {@link #ask}. While it renews an answer, the others use the old one. */
    synchronized boolean claimQuestion(long nowNanos) {
        if (isKnown && nowNanos - askedNanos < MEMORY.toNanos()) {
            return false;
        }
        askedNanos = nowNanos;
        return true;
    }

    /** Asks the catalog. After a failure, such as a short statement_timeout of this client, the old answer stays. */
    Future<Void> ask(Target idle, Duration limit) {
        long before = definitions();
        return idle.call(
                        Script.readCommitted()
                                .add(FunctionSearch.IMPLICIT_CALL_CHANGES_SESSION)
                                .end(),
                        1,
                        limit)
                .map(answer -> !answer.rows().isEmpty())
                .otherwise(failure -> mayChangeSession)
                .andThen(found -> answered(before, found.result()))
                .mapEmpty();
    }

    private synchronized long definitions() {
        return definitions;
    }

    /** An answer from before the last definition cannot rule out a change. */
    private synchronized void answered(long definitionsBefore, boolean isFound) {
        boolean isCurrent = definitions == definitionsBefore;
        isKnown |= isCurrent;
        mayChangeSession = isFound || (mayChangeSession && !isCurrent);
    }
}
