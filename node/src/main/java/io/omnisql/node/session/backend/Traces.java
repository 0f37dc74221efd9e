package io.omnisql.node.session.backend;

import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What a client's statements may have left in a backend, apart from the settings and prepared statements that the node copies. */
final class Traces {
    private static final int NAMES_MAX = 64;

    /** Temporary objects leave their schema, and the node has not read what the others do. */
    private static final Set<Trait> PRIVATE = Set.of(Trait.RESOURCES, Trait.OPAQUE, Trait.UNREAD, Trait.PROCESS_ID);

    private final Set<String> customNames = new HashSet<>();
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
            hasShownProcessId |= statement.has(Trait.PROCESS_ID);
            callsSequences |= statement.has(Trait.SEQUENCE);
            if (statement.has(Trait.LAST_VALUE)) {
                readsSequences = true;
                hasDrawn &= callsSequences; // A driver that asks for the id of an INSERT does so once.
            }
            if (kind == Kind.WRITE || kind == Kind.COPY_IN || statement.has(Trait.SEQUENCE)) {
                mayHaveDrawn();
            }
            if (kind == Kind.SET) {
                addSetting(statement.name());
            }
        }
    }

    /** The statements have run, and have done this themselves or through stored code. */
    void add(PendingChanges changes) {
        isPrivate |= changes.pin() != null || changes.has(Trait.RESOURCES);
        hasChangedSettings |= changes.isKnown();
        changes.localSettings().forEach(this::addSetting);
    }

    private void addSetting(String name) {
        if (name.equals(Footprint.ANY_SETTING) || customNames.size() >= NAMES_MAX) {
            isPrivate = true;
        } else if (isCustom(name)) {
            customNames.add(name);
        } else {
            hasChangedSettings = true;
        }
    }

    /** Whether PostgreSQL defines the setting when it is first set. The node defines its own in every backend. */
    static boolean isCustom(String name) {
        return name.contains(".") && !SessionProbe.isCopiedAsBasic(name);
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

    /** The custom settings that may be defined now. They stay so, as empty strings. */
    Set<String> customNames() {
        return customNames;
    }

    /** Whether statements may have been prepared under other settings than the current ones. */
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
