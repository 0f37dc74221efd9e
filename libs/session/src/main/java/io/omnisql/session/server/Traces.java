package io.omnisql.session.server;

import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.plan.PendingChanges;
import io.omnisql.session.plan.SequenceUse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a client's statements may have left in a backend, apart from the settings and prepared statements that the node copies. */
public final class Traces {
    private static final int MARKS_MAX = 64;

    /** A function keeps its strings as they were read at its first call. */
    static final String STANDARD_STRINGS = "standard_conforming_strings";

    /** No reset undoes the seed of random(), or what the others and those of PL/pgSQL do to a function that is compiled under them. */
    private static final Set<String> LASTING = Set.of("seed", STANDARD_STRINGS, Footprint.ANY_SETTING);

    private final Set<String> marks = new HashSet<>();
    private final SequenceUse sequences = new SequenceUse();
    private boolean isPrivate;
    private boolean hasChangedSettings;
    private boolean hasPlannedFunctions;

    private boolean hasShownProcessId;
    private boolean readsSequences;
    private boolean hasDrawn;
    private long drawnNanos;

    /** The statements are about to run. */
    public void add(List<Statement> statements) {
        for (Statement statement : statements) {
            Kind kind = statement.kind();
            isPrivate |= kind == Kind.OTHER; // DDL may run code that it has just defined.
            switch (sequences.add(statement)) {
                case DRAWS -> mayHaveDrawn();
                case ASKS -> hasDrawn = false;
                case NONE -> {}
            }
            if (kind == Kind.SET) {
                addSetting(statement.name(), statement.value());
            }
        }
    }

    /** The statements have run, and have done this themselves or through stored code. */
    public void add(PendingChanges changes) {
        hasShownProcessId |= changes.showsProcessId();
        readsSequences |= changes.readsSequences();
        isPrivate |= changes.needsPrivateBackend();
        hasChangedSettings |= changes.isKnown();
        hasPlannedFunctions |= changes.leavesPlans();
        changes.localSettings().forEach(name -> addSetting(name, null));
    }

    /** Whether code with this footprint is harmless, and would leave nothing new. */
    public boolean covers(Footprint code) {
        return code.equals(Footprint.NONE)
                || (hasPlannedFunctions && code.equals(Footprint.PLANNED))
                || (isPrivate && code.equals(Footprint.COMPILED));
    }

    /** The backend has these settings now. */
    void add(Map<String, String> settings) {
        settings.forEach(this::addName);
    }

    private void addSetting(String name, @Nullable String value) {
        hasChangedSettings = true;
        addName(name, value);
    }

    private void addName(String name, @Nullable String value) {
        boolean changesNothing = name.equals(STANDARD_STRINGS) && "on".equals(value); // Rails sets it in each session.
        isPrivate |= (LASTING.contains(name) && !changesNothing) || name.startsWith("plpgsql.");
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
    public void mayHaveDrawn() {
        hasDrawn = true;
        drawnNanos = System.nanoTime();
    }

    /** The backend must never serve another client. */
    public void keepPrivate() {
        isPrivate = true;
    }

    /** Whether {@link #keepPrivate} has barred the backend from other clients. */
    public boolean isPrivate() {
        return isPrivate;
    }

    /** What no reset removes: the names of custom settings, which stay defined as empty strings. */
    public Set<String> marks() {
        return marks;
    }

    /** Whether statements may have been planned under other settings than the current ones. */
    public boolean hasChangedSettings() {
        return hasChangedSettings;
    }

    /** Whether a function may have plans. PostgreSQL keeps them even if the columns of NEW or of a record have other types by now. */
    public boolean hasPlannedFunctions() {
        return hasPlannedFunctions;
    }

    /** Whether the client may know the process id of the backend. */
    public boolean hasShownProcessId() {
        return hasShownProcessId;
    }

    /** Whether a statement has called currval or lastval. */
    public boolean readsSequences() {
        return readsSequences;
    }

    /** Whether a statement since then may have drawn a value that the client has yet to ask for. */
    public boolean hasDrawnSince(long nanos) {
        return hasDrawn && drawnNanos - nanos >= 0;
    }
}
