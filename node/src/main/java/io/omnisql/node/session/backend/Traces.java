package io.omnisql.node.session.backend;

import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.postgres.sql.Words;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What a client's statements may have left in a backend, apart from the settings and prepared statements that the node copies. */
final class Traces {
    private static final int MARKS_MAX = 64;

    /** Temporary objects leave their schema, and the node has not read what the others do. */
    private static final Set<Trait> PRIVATE = Set.of(Trait.RESOURCES, Trait.OPAQUE, Trait.UNREAD);

    /** These settings decide what a name means. PL/pgSQL resolves the types of a function once, and no reset undoes that. */
    private static final Set<String> OF_NAMES = Set.of("search_path", SessionProbe.ROLE, SessionProbe.AUTHORIZATION);

    /** The other ways to write those after SET, and the seed of random(). */
    private static final Set<String> LASTING =
            Set.of("schema", "session", "authorization", "seed", Footprint.ANY_SETTING);

    private final Set<String> marks = new HashSet<>();
    private boolean isPrivate;
    private boolean hasChangedSettings;

    /** Whether a SET has changed what names mean, to a value that no survey has seen. */
    private boolean hasUnseenNames;

    private boolean hasShownProcessId;
    private boolean callsSequences;
    private boolean readsSequences;
    private boolean hasDrawn;
    private long drawnNanos;

    /** The statements are about to run. */
    void add(List<Statement> statements) {
        for (Statement statement : statements) {
            Kind kind = statement.kind();
            for (Trait trait : statement.traits()) {
                isPrivate |= PRIVATE.contains(trait);
            }
            isPrivate |= kind == Kind.OTHER; // DDL may run code that it has just defined.
            callsSequences |= statement.has(Trait.SEQUENCE);
            if (statement.has(Trait.LAST_VALUE)) {
                hasDrawn &= callsSequences; // A driver that asks for the id of an INSERT does so once.
            }
            boolean mayWrite = kind == Kind.WRITE || kind == Kind.COPY_IN || kind == Kind.OTHER;
            if (mayWrite
                    || statement.has(Trait.SEQUENCE)
                    || !statement.routines().isEmpty()) {
                mayHaveDrawn();
            }
            isPrivate |= hasUnseenNames && !statement.names().words().equals(Words.NONE);
            if (kind == Kind.SET) {
                addSet(statement);
            }
        }
    }

    /** The node learns the value of a lasting SET from its survey. */
    private void addSet(Statement set) {
        if (set.has(Trait.SETTINGS) || set.has(Trait.RESETS)) {
            hasUnseenNames |= set.has(Trait.SETTINGS) && isLasting(set.name());
            addSetting(set.name());
        } else {
            addLocalSetting(set.name());
        }
    }

    /** The statements have run, and have done this themselves or through stored code. */
    void add(PendingChanges changes) {
        hasShownProcessId |= changes.has(Trait.PROCESS_ID);
        readsSequences |= changes.has(Trait.LAST_VALUE);
        isPrivate |= hasShownProcessId || changes.pin() != null || changes.has(Trait.RESOURCES);
        hasChangedSettings |= changes.isKnown();
        changes.localSettings().forEach(this::addLocalSetting);
    }

    /** The backend has these settings now. */
    void add(Map<String, String> settings) {
        hasUnseenNames = false;
        settings.forEach((name, value) -> {
            if (OF_NAMES.contains(name)) {
                mark(name + "=" + value);
            } else if (isCustom(name)) {
                mark(name);
            }
        });
    }

    private void addLocalSetting(String name) {
        isPrivate |= isLasting(name);
        addSetting(name);
    }

    private static boolean isLasting(String name) {
        return OF_NAMES.contains(name) || LASTING.contains(name);
    }

    private void addSetting(String name) {
        hasChangedSettings = true;
        if (isCustom(name)) {
            mark(name);
        }
    }

    /** Whether PostgreSQL defines the setting when it is first set. The node defines its own in every backend. */
    private static boolean isCustom(String name) {
        return name.contains(".") && !SessionProbe.isCopiedAsBasic(name);
    }

    private void mark(String mark) {
        if (marks.size() < MARKS_MAX) {
            marks.add(mark);
        } else {
            isPrivate = true;
        }
    }

    /** A statement may have taken a value from a sequence, as any write may. */
    void mayHaveDrawn() {
        hasDrawn = true;
        drawnNanos = System.nanoTime();
    }

    /** The backend must never serve another client. */
    void keepPrivate() {
        isPrivate = true;
    }

    boolean isPrivate() {
        return isPrivate;
    }

    /** What no reset removes: the names of custom settings, which stay defined as empty strings, and each search path and role. */
    Set<String> marks() {
        return marks;
    }

    /** Whether statements may have been planned under other settings than the current ones. */
    boolean hasChangedSettings() {
        return hasChangedSettings;
    }

    boolean hasShownProcessId() {
        return hasShownProcessId;
    }

    /** Whether a statement has called currval or lastval. */
    boolean readsSequences() {
        return readsSequences;
    }

    /** Whether a statement since then may have drawn a value that the client has yet to ask for. */
    boolean hasDrawnSince(long nanos) {
        return hasDrawn && drawnNanos - nanos >= 0;
    }
}
