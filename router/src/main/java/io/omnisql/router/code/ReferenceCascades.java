package io.omnisql.router.code;

import java.util.List;

/** The code of sharded tables that a statement runs through foreign keys to reference tables, and the statement's code around it. */
public final class ReferenceCascades {
    private final Reach reach;

    /** What the actions of those keys run, apart from further actions. */
    private final List<Usage> fired;

    /** For a statement that may write to reference tables. */
    public ReferenceCascades(Reach reach) {
        this.reach = reach;
        this.fired = reach.code().cascadesFromReferenceTables(reach.all()).stream()
                .flatMap(action -> reach.code().closure(action, _ -> true).stream())
                .filter(each -> each.kind() != Definition.Kind.FOREIGN_KEY && each.kind() != Definition.Kind.DEFAULT)
                .map(Definition::usage)
                .toList();
    }

    /** Whether their triggers could notice that they fire after the statement, or in each group. */
    public boolean needStatement() {
        return fired.stream().anyMatch(usage -> usage.has(Feature.STATEMENT_TRIGGER))
                || (!fired.isEmpty() && (changesSettings() || writesUnder(Feature.OWN_CONTEXT)));
    }

    /** Whether their triggers could notice that the reference tables change row by row. */
    public boolean readReferenceTables() {
        return fired.stream()
                .anyMatch(usage -> usage.has(Feature.DYNAMIC) || reach.code().usesReferenceTable(usage));
    }

    /** Whether their triggers may change what currval and lastval return. */
    public boolean mayDraw() {
        return !fired.isEmpty() && reach.mayDrawInTriggers();
    }

    /** Whether the statement may catch their errors, or defer their checks. */
    public boolean mayAvoidErrors() {
        return writesUnder(Feature.HANDLER) || changesSettings();
    }

    private boolean changesSettings() {
        return reach.has(Feature.LOCAL_SETTING) || reach.has(Feature.SESSION_SETTING);
    }

    private boolean writesUnder(Feature feature) {
        return reach.all().stream()
                .filter(each -> each.usage().has(feature))
                .anyMatch(
                        each -> reach.code().mayWriteReferenceTable(reach.code().closure(each, _ -> true)));
    }
}
