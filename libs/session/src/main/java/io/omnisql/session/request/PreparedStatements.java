package io.omnisql.session.request;

import io.omnisql.session.memory.MemoryBudget.Account;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The prepared statements of a session as its client knows them, by raw name. The unnamed statement has the empty name. */
public final class PreparedStatements {
    /** The named statements of one session may use this fraction of the budget. PostgreSQL needs many times as much for them. */
    private static final int SESSION_SHARE = 8;

    private final Account memory;
    private final Map<String, Prepared> byName = new HashMap<>();
    /** The earlier definitions of the names that have changed since {@link #confirm}. */
    private final Map<String, @Nullable Prepared> undo = new HashMap<>();

    private long bytes;
    private int uncopyable;
    private boolean mayNeedInspection;

    /** No statements yet. */
    public PreparedStatements(Account memory) {
        this.memory = memory;
    }

    /** A view of all statements. */
    public Map<String, Prepared> all() {
        return Collections.unmodifiableMap(byName);
    }

    @Nullable
    public Prepared get(String name) {
        return byName.get(name);
    }

    /** Defines a statement, or removes it if the definition is null. */
    public void set(String name, @Nullable Prepared definition) {
        Prepared earlier = replace(name, definition);
        if ((earlier != null || definition != null) && !undo.containsKey(name)) {
            undo.put(name, earlier);
        }
    }

    /** Removes all statements that have a name. */
    public void removeNamed() {
        List.copyOf(byName.keySet()).stream().filter(name -> !name.isEmpty()).forEach(name -> set(name, null));
    }

    /** The names whose definitions have changed since {@link #confirm}. */
    public Set<String> unconfirmed() {
        return Collections.unmodifiableSet(undo.keySet());
    }

    /** Makes the changes final, because the client has got their answers. */
    public void confirm() {
        undo.clear();
    }

    /** Takes back the changes since {@link #confirm}, because the client will not get their answers. */
    public void rollBack() {
        undo.forEach(this::replace);
        undo.clear();
    }

    /** Whether the node can define all statements in another PostgreSQL session. */
    public boolean canBeCopied() {
        return uncopyable == 0;
    }

    /** Whether a statement {@link Prepared#needsInspection}. After a no it searches only when there is a new one with a name. */
    public boolean needInspection() {
        mayNeedInspection = mayNeedInspection && byName.values().stream().anyMatch(Prepared::needsInspection);
        return mayNeedInspection;
    }

    /** Whether the session may define the named statements of this request. */
    public boolean admit(Request request) {
        long more = request.definedBytes();
        Prepared unnamed = byName.get("");
        long named = bytes - (unnamed == null ? 0 : unnamed.heapBytes());
        return more == 0 || (named < memory.budget().bytesMax() / SESSION_SHARE && memory.makeRoomFor(more));
    }

    /** About the memory that they use. */
    public long heapBytes() {
        return bytes;
    }

    private @Nullable Prepared replace(String name, @Nullable Prepared definition) {
        Prepared earlier = definition == null ? byName.remove(name) : byName.put(name, definition);
        mayNeedInspection |= definition != null && !name.isEmpty();
        count(earlier, -1);
        count(definition, 1);
        return earlier;
    }

    private void count(@Nullable Prepared definition, int sign) {
        if (definition != null) {
            bytes += sign * definition.heapBytes();
            uncopyable += definition.canBeCopied() ? 0 : sign;
        }
    }
}
