package io.omnisql.session.plan;

import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.postgres.sql.Words;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the statements since the last {@link Survey} may have changed in the session. Their words are looked up in the {@link StoredCode}
 * when their request ends. If the node lacks the current code then, they are deferred, at most until the session moves.
 */
public final class PendingChanges {
    private static final int NAMES_MAX = 1_000;
    private static final int NAME_BYTES = 128;
    private static final int DEFERRED_WORDS_MAX = 10_000;

    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Set<String> customNames = new HashSet<>();
    private Set<String> localSettings = Set.of();
    private final Words.Builder running = new Words.Builder();
    private final Words.Builder deferred = new Words.Builder();
    private @Nullable Pin pin;
    private boolean hasReport;
    private boolean hasCall;
    private boolean hasQuery;
    private boolean isCommitted;

    /** Notes what these statements may do. Their words are still to be looked up. */
    public void add(List<Statement> statements) {
        for (Statement statement : statements) {
            traits.addAll(statement.traits());
            running.add(statement.names().words());
            add(statement.names().footprint().unbound());
            if (statement.has(Trait.SETTINGS)) {
                statement.customSettings().forEach(this::addCustomName);
            }
            if (hasCall && statement.has(Trait.REPLACES_CODE)) { // The catalog will no longer show what has run.
                add(Footprint.of(Pin.Reason.UNREAD_CODE));
            }
            hasCall |= !statement.routines().isEmpty();
            hasQuery |=
                    statement.kind() == Kind.READ || statement.kind() == Kind.WRITE || statement.kind() == Kind.COPY_IN;
        }
    }

    /** A setting {@code omnisql.*} has got an invalid value, about which a survey will warn the client. */
    public void addInvalidSetting() {
        traits.add(Trait.OWN_SETTINGS);
    }

    /** Notes what a statement or its stored code may do. The first pin stays. */
    public void add(Footprint footprint) {
        traits.addAll(footprint.traits());
        footprint.settings().forEach(this::addCustomName);
        localSettings = Footprint.union(localSettings, footprint.localSettings());
        pin = pin == null ? footprint.pin() : pin;
    }

    /** Whether a statement has had this trait. A report counts as a change of settings. */
    private boolean has(Trait trait) {
        return traits.contains(trait) || (trait == Trait.SETTINGS && hasReport);
    }

    /** What the statements have done, without the names of settings. */
    public Footprint footprint() {
        return traits.isEmpty() && pin == null
                ? Footprint.NONE
                : new Footprint(EnumSet.copyOf(traits), Set.of(), Set.of(), pin);
    }

    /** PostgreSQL has reported a changed setting, which may be local. */
    public void addReport() {
        hasReport = true;
    }

    /** Forgets the reports, and returns whether they were the only known change. */
    public boolean dropReport() {
        hasReport = false;
        return !isKnown();
    }

    /** Looks up the words of the request that has ended, or defers them if the code is null. */
    public void lookUp(@Nullable StoredCode code) {
        if (code == null) {
            deferred.add(running.take());
        } else {
            add(code.behind(running.take()));
        }
    }

    /** Adds what the stored code behind the deferred words may do. */
    public void lookUpDeferred(StoredCode code) {
        add(code.behind(deferred.take()));
    }

    /** A query or write has run that has left the session as it was. */
    public void addHarmless() {
        hasQuery = true;
    }

    /** Whether there is nothing to survey or to look up. */
    public boolean isEmpty() {
        return traits.isEmpty() && !hasReport && pin == null && !hasRunning() && !hasDeferred();
    }

    /** About the memory of the words and names that are kept. */
    public long heapBytes() {
        return (long) Integer.BYTES * (running.size() + deferred.size()) + (long) NAME_BYTES * customNames.size();
    }

    /** Whether words of the running request are still to be looked up. */
    public boolean hasRunning() {
        return running.size() > 0;
    }

    /** Whether the look-up of some words has been put off. */
    public boolean hasDeferred() {
        return deferred.size() > 0;
    }

    /** Whether deferred words should be looked up now. Those of DDL can wait, so that a restore does not read the code at each step. */
    public boolean isLookUpDue() {
        return hasDeferred() && (hasQuery || hasCall || has(Trait.OPAQUE) || deferred.size() > DEFERRED_WORDS_MAX);
    }

    /** Set if code has run whose effects the node cannot name. */
    public @Nullable Pin pin() {
        return pin;
    }

    /** A statement that the node does not know has turned out not to exist. */
    public void undefinedStatement() {
        pin = pin != null && pin.equals(Statement.UNKNOWN.names().footprint().pin()) && has(Trait.UNREAD) ? null : pin;
    }

    /** Whether a statement, or code that it has reached, names a change of the session. */
    public boolean isKnown() {
        return has(Trait.RESOURCES) || isKnownBesideResources();
    }

    /** The same without locks, channels, cursors and objects that are called temporary. */
    public boolean isKnownBesideResources() {
        return has(Trait.SETTINGS) || has(Trait.OWN_SETTINGS) || has(Trait.RESETS) || has(Trait.CREATES);
    }

    /** Whether only PostgreSQL can tell if the session has got state that cannot be copied. */
    private boolean mayHaveResources() {
        return has(Trait.RESOURCES) || has(Trait.CREATES) || has(Trait.SLOT);
    }

    /** Whether the client may have learnt the process id of its backend. */
    public boolean showsProcessId() {
        return has(Trait.PROCESS_ID);
    }

    /** Whether currval or lastval may have run. */
    public boolean readsSequences() {
        return has(Trait.LAST_VALUE);
    }

    /** Whether a function may have left plans in the backend. */
    public boolean leavesPlans() {
        return has(Trait.PLANNED);
    }

    /** Whether the backend may keep something that no reset removes. */
    public boolean needsPrivateBackend() {
        return showsProcessId() || pin != null || mayHaveResources() || has(Trait.COMPILED);
    }

    /** Whether an advisory lock may have been taken or released. */
    public boolean usesAdvisoryLocks() {
        return has(Trait.ADVISORY_LOCK);
    }

    /** Whether a lock or a channel may have been given up. */
    public boolean mayHaveReleased() {
        return has(Trait.RELEASES) || has(Trait.OPAQUE) || pin != null;
    }

    /** Whether a lock may have been taken that a rollback does not release. */
    public boolean mayHaveSessionLock() {
        return has(Trait.SESSION_LOCK);
    }

    /**
     * What to ask the backend after these statements; null for nothing.
     *
     * @param isOverdue whether an earlier survey has failed
     * @param isPinned whether unknown code has pinned the session. Nothing of it is copied then, until a statement may have turned pinning off
     */
    public @Nullable Survey survey(
            boolean isOverdue, boolean isPinned, Survey.Changed changed, boolean holdsResources) {
        boolean forAll = isOverdue || has(Trait.OPAQUE) || (isPinned ? isKnown() : pin != null);
        Survey.Changed reset = has(Trait.RESETS) ? changed : Survey.Changed.NONE;
        boolean forSettings = forAll || has(Trait.SETTINGS) || reset == Survey.Changed.ANY;
        boolean forResources = forAll || mayHaveResources() || (has(Trait.RELEASES) && holdsResources);
        boolean forBasics = reset == Survey.Changed.OWN || pin != null || has(Trait.OWN_SETTINGS);
        return forSettings || forResources || forBasics ? new Survey(forSettings, forResources) : null;
    }

    /** The changes so far may be committed, but a new block is open, so no survey can run. */
    public void committed() {
        isCommitted |= isKnown();
    }

    /** Whether a rollback of the open block would leave some of the changes. */
    public boolean isCommitted() {
        return isCommitted;
    }

    /** The names that may belong to custom settings of the session. */
    public Set<String> customNames() {
        return customNames;
    }

    /** The settings that the transaction may have changed until its end. */
    public Set<String> localSettings() {
        return localSettings;
    }

    /** Keeps only the names that PostgreSQL knows. */
    public void setCustomNames(Set<String> changedSettings) {
        customNames.clear();
        changedSettings.stream().filter(name -> name.contains(".")).forEach(this::addCustomName);
    }

    /** Forgets the transaction, apart from its deferred words. */
    public void clear() {
        traits.clear();
        localSettings = Set.of();
        Words _ = running.take();
        pin = null;
        hasReport = false;
        hasCall = false;
        hasQuery = false;
        isCommitted = false;
    }

    private void addCustomName(String name) {
        if (customNames.size() < NAMES_MAX) {
            customNames.add(name);
        } else if (!customNames.contains(name)) {
            add(Footprint.of(Pin.Reason.COMPUTED_SETTING));
        }
    }
}
