package io.omnisql.node.session.backend;

import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What a client's statements may have left in a backend, apart from the settings and prepared statements that the node copies. */
final class Traces {
    private static final int MARKS_MAX = 64;

    /** Temporary objects leave their schema, and the node has not read what the others do. */
    private static final Set<Trait> PRIVATE = Set.of(Trait.RESOURCES, Trait.OPAQUE, Trait.UNREAD);

    /** No reset undoes the seed of random(), or what the others and those of PL/pgSQL do to a function that is compiled under them. */
    private static final Set<String> LASTING = Set.of("seed", "standard_conforming_strings", Footprint.ANY_SETTING);

    private final Set<String> marks = new HashSet<>();
    private boolean isPrivate;
    private boolean hasChangedSettings;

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
            if (kind == Kind.SET) {
                addSetting(statement.name());
            }
        }
    }

    /** The statements have run, and have done this themselves or through stored code. */
    void add(PendingChanges changes) {
        hasShownProcessId |= changes.has(Trait.PROCESS_ID);
        readsSequences |= changes.has(Trait.LAST_VALUE);
        isPrivate |= hasShownProcessId
                || changes.pin() != null
                || changes.has(Trait.RESOURCES)
                || changes.has(Trait.COMPILED);
        hasChangedSettings |= changes.isKnown();
        changes.localSettings().forEach(this::addSetting);
    }

    /** The backend has these settings now. */
    void add(Map<String, String> settings) {
        settings.keySet().forEach(this::addName);
    }

    private void addSetting(String name) {
        hasChangedSettings = true;
        addName(name);
    }

    private void addName(String name) {
        isPrivate |= LASTING.contains(name) || name.startsWith("plpgsql.");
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

    /** What no reset removes: the names of custom settings, which stay defined as empty strings. */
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
