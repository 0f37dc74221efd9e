package io.omnisql.router.state;

import static java.util.Objects.requireNonNull;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.engine.Engine;
import io.omnisql.router.statement.Outline;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * One client's cursors WITH HOLD across groups. Their rows are in a session of the router's PostgreSQL, which must outlast its layout. A commit
 * reads all cursors of a session, but each has its own snapshot. So a cursor that is declared in a block has a session to itself.
 */
public final class HeldCursors {
    private static final int CURSORS_MAX = 100;

    private static final int SESSIONS_MAX = 8;

    /** The copies of the schema that those sessions keep. */
    private static final int COPIES_MAX = 4;

    /** Reads the rest of a cursor's rows into its session. */
    public interface Storing {
        void store(String name, Target holder) throws IOException;
    }

    private final Engine engine;
    private final Map<String, Target> holders = new HashMap<>();
    private final Set<Target> retired = ConcurrentHashMap.newKeySet();

    /** Those of the open block. */
    private final Set<String> uncommitted = new LinkedHashSet<>();

    private int borrowedSessions;

    HeldCursors(Engine engine) {
        this.engine = engine;
    }

    /** Whether it is a DECLARE … WITH HOLD. */
    public static boolean isDeclaredBy(Outline statement) {
        return statement.has(0, "declare")
                && IntStream.range(2, statement.words().size())
                        .takeWhile(at -> !statement.has(at, "for"))
                        .anyMatch(at -> statement.has(at, "with"));
    }

    /** Throws if one of them has this name. */
    public void checkName(String name) {
        if (holders.containsKey(name)) {
            throw duplicate(name);
        }
    }

    /** PostgreSQL's error for a name that is in use. */
    public static SqlFailure duplicate(String name) {
        return new SqlFailure("42P03", "cursor \"" + Messages.utf8(name) + "\" already exists");
    }

    /** Throws unless the client can declare another one. */
    public void checkLimits() {
        if (holders.size() == CURSORS_MAX
                || retired.size() >= SESSIONS_MAX
                || retired.stream().map(Target::site).distinct().count() >= COPIES_MAX) {
            throw tooMany("session");
        }
    }

    private static SqlFailure tooMany(String owner) {
        return new SqlFailure(SqlError.withHint(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "the " + owner + " has too many cursors WITH HOLD across groups",
                "Close the oldest ones."));
    }

    /** Reserves their sessions and this many more, or throws. The first is the client's own, and all clients share the others. */
    public void reserve(int more) {
        int change = Math.max(0, Set.copyOf(holders.values()).size() + more - 1) - borrowedSessions;
        if (change <= 0) {
            engine.spareSessions().release(-change);
        } else if (!engine.spareSessions().tryAcquire(change)) {
            throw tooMany("router");
        }
        borrowedSessions += change;
    }

    /** Adds one, and keeps its session's copy of the schema. */
    public void add(String name, Target holder) {
        holders.put(name, holder);
        reserve(0);
        engine.keepCopy(holder.backend(), holder.site());
    }

    /** Adds one that the open block has declared. */
    public void addUncommitted(String name, Target holder) {
        add(name, holder);
        uncommitted.add(name);
    }

    /** The block has ended, and with it those that it has not committed. */
    public void endBlock() {
        List.copyOf(uncommitted).forEach(this::remove);
    }

    /** The block is about to commit. */
    public void storeAll(Storing storing) throws IOException {
        for (String name : uncommitted) {
            storing.store(name, requireNonNull(holders.get(name)));
        }
    }

    /** The block has committed, so its cursors stay. */
    public void committed() {
        uncommitted.clear();
    }

    /** Any thread may call it. */
    void cancel() {
        retired.forEach(Target::cancel);
    }

    /** Closes a session that gets no further statements, as soon as it has no cursor. */
    void retire(Target session) {
        if (holders.containsValue(session)) {
            retired.add(session);
        } else {
            session.backend().close();
        }
    }

    /** The cursor with this name is gone, whatever its kind. */
    public void remove(String name) {
        uncommitted.remove(name);
        Target holder = holders.remove(name);
        if (holder != null && !holders.containsValue(holder)) {
            engine.releaseCopy(holder.backend());
            if (retired.remove(holder)) {
                holder.backend().close();
            }
            reserve(0);
        }
    }

    /** Closes one in its session too. */
    public void close(String name) {
        Optional.ofNullable(holders.get(name)).ifPresent(holder -> holder.closeLater('P', name));
        remove(name);
    }

    /** Closes them all. */
    public void closeAll() {
        List.copyOf(holders.keySet()).forEach(this::close);
    }
}
