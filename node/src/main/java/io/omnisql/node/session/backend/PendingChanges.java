package io.omnisql.node.session.backend;

import io.omnisql.node.session.backend.ImplicitCallSearch.Reach;
import io.omnisql.node.session.sql.Statement;
import io.omnisql.node.session.sql.Statement.Kind;
import io.omnisql.node.session.sql.Statement.Trait;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the statements since the last {@link Survey} may have changed in the session. A function counts as a change when the session first
 * calls it, and from then on if it has changed something or its source says that it may.
 */
final class PendingChanges {
    private static final int NAMES_MAX = 1_000;

    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Set<String> routines = new HashSet<>();
    private final Set<String> customNames = new HashSet<>();
    private final Map<String, Boolean> changesSession = new HashMap<>();
    private Set<String> implicitNames = Set.of();
    private boolean mayHaveWritten;
    private boolean mayHaveRead;
    private boolean hasOtherStatement;
    private boolean hasImplicitChange;
    private boolean hasFailed;
    private boolean isCommitted;
    private boolean hasTooManyNames;

    void add(List<Statement> statements) {
        for (Statement statement : statements) {
            traits.addAll(statement.traits());
            hasOtherStatement |= statement.kind() == Kind.OTHER;
            mayHaveWritten |= statement.kind() == Kind.WRITE
                    || statement.kind() == Kind.COPY_IN
                    || statement.has(Trait.OPAQUE)
                    || !statement.routines().isEmpty();
            mayHaveRead |= statement.kind() == Kind.READ || statement.kind() == Kind.CURSOR;
            if (statement.has(Trait.SETTINGS)) {
                statement.customSettings().forEach(this::addCustomName);
            }
            for (String routine : statement.routines()) {
                if (changesSession.getOrDefault(routine, true) && routines.size() < NAMES_MAX) {
                    routines.add(routine);
                }
            }
        }
    }

    void add(Trait trait) {
        traits.add(trait);
    }

    /** A function that has failed may not have reached its changes. */
    void failed() {
        hasFailed = true;
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Whether the {@link ImplicitCalls} must be current. Other statements use the known ones, so a series of definitions causes no search. */
    boolean needsImplicitCalls() {
        return mayHaveWritten || mayHaveRead;
    }

    /** Notes a change if the statements may have run such code. Only a primary runs that of writes. */
    void addImplicitChanges(ImplicitCallSearch.Result code, boolean isPrimary) {
        if ((hasOtherStatement && code.changesSessionIn(Reach.DEFINITIONS))
                || (isPrimary && mayHaveWritten && code.changesSessionIn(Reach.WRITES))
                || (needsImplicitCalls() && code.changesSessionIn(Reach.QUERIES))) {
            hasImplicitChange = true;
            implicitNames = code.customSettings();
        }
    }

    /** The custom settings that implicit calls may have set. */
    Set<String> implicitNames() {
        return implicitNames;
    }

    /** Whether code has run of which the node knows nothing. */
    boolean hasUnknownCode() {
        return !routines.isEmpty() || has(Trait.OPAQUE) || hasImplicitChange;
    }

    /** Whether a statement itself says that it changes the session. */
    boolean isExplicit() {
        return has(Trait.SETTINGS) || has(Trait.OWN_SETTINGS) || has(Trait.RESETS) || has(Trait.RESOURCES);
    }

    /** Whether a statement says that it changes the session, or has called a function that is known to change it. */
    boolean isKnown() {
        return isExplicit() || routines.stream().anyMatch(routine -> changesSession.getOrDefault(routine, false));
    }

    /** The changes so far may be committed, but a new block is open, so no survey can run. */
    void committed() {
        isCommitted |= isKnown();
    }

    /** Whether a rollback of the open block would leave some of the changes. */
    boolean isCommitted() {
        return isCommitted;
    }

    Set<String> routines() {
        return routines;
    }

    /** The routines about which no survey has told anything yet. */
    List<String> newRoutines() {
        return routines.stream()
                .filter(routine -> !changesSession.containsKey(routine))
                .toList();
    }

    /** The names that may belong to custom settings of the session. */
    Set<String> customNames() {
        return customNames;
    }

    /** Whether custom settings exist that the node does not know. */
    boolean hasTooManyNames() {
        return hasTooManyNames;
    }

    /** Learns from a survey of everything that was pending. */
    void surveyed(boolean hasChanged, boolean hasChangingRoutine) {
        if (changesSession.size() >= NAMES_MAX) {
            changesSession.clear();
        }
        boolean isConclusive = hasChanged ? !isExplicit() : !hasFailed;
        if (hasChangingRoutine) {
            routines.forEach(routine -> changesSession.put(routine, true));
        } else if (isConclusive) {
            routines.forEach(routine -> changesSession.merge(routine, hasChanged, Boolean::logicalOr));
        }
        clear();
    }

    /** Keeps only the names that PostgreSQL knows. */
    void setCustomNames(Set<String> changedSettings) {
        customNames.clear();
        changedSettings.stream().filter(name -> name.contains(".")).forEach(this::addCustomName);
    }

    void clear() {
        if (has(Trait.DEFINES_CODE)) {
            changesSession.values().removeIf(changes -> !changes);
        }
        traits.clear();
        mayHaveWritten = false;
        mayHaveRead = false;
        hasOtherStatement = false;
        implicitNames = Set.of();
        hasImplicitChange = false;
        routines.clear();
        hasFailed = false;
        isCommitted = false;
    }

    private void addCustomName(String name) {
        if (customNames.size() < NAMES_MAX) {
            customNames.add(name);
        } else {
            hasTooManyNames |= !customNames.contains(name);
        }
    }
}
