package io.omnisql.router.state;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps currval and lastval of one client right. Its session in a group knows only the values that it has drawn itself. So it must forget
 * them once another group may have drawn later ones. That costs a request, and begins only when the client first asks for a value.
 */
public final class LastValues {
    private static final Set<String> ROUTINES = Set.of("currval_oid", "lastval");

    private static final int SEQUENCES_MAX = 100;

    /** The groups that may have drawn from some set of sequences. */
    private static final class Draws {
        private final Set<Integer> drawn = new HashSet<>();
        private final Set<Integer> outdated = new HashSet<>();
        private int latest = Layout.FIRST_GROUP;

        void add(int group) {
            if (group != latest && drawn.contains(latest)) {
                outdated.add(latest);
            }
            drawn.add(group);
            latest = group;
        }

        Draws copy() {
            var copy = new Draws();
            copy.drawn.addAll(drawn);
            copy.outdated.addAll(outdated);
            copy.latest = latest;
            return copy;
        }
    }

    private final Draws ofAll = new Draws();
    private final Map<String, Draws> byName = new HashMap<>();
    private Draws ofOtherNames = new Draws();
    private SchemaCode namedIn = SchemaCode.NONE;
    private boolean isAsked;

    /** The group that may have drawn last from the sequence that this statement asks for. */
    public int group(Reach reach) {
        return concerning(reach).latest;
    }

    @SuppressWarnings("ReferenceEquality") // The object stays until the schema changes.
    private Draws concerning(Reach reach) {
        if (reach.code() != namedIn) { // Sequences may have other names now.
            namedIn = reach.code();
            byName.clear();
            ofOtherNames = ofAll.copy();
        }
        Set<String> names = reach.mayAdvanceSequence() ? Set.of() : reach.recalledSequences();
        return names.size() == 1 ? byName.getOrDefault(names.iterator().next(), ofOtherNames) : ofAll;
    }

    /** This statement is about to run in a group's session. */
    public void before(Reach reach, Target target) throws IOException {
        if (!reach.mayAdvanceSequence() && !reach.has(Feature.LAST_VALUE)) {
            return;
        }
        int group = target.group();
        Draws concerned = concerning(reach);
        isAsked |= reach.has(Feature.LAST_VALUE);
        if (isAsked && concerned.outdated.contains(group)) {
            forget(target);
        }
        if (reach.mayAdvanceSequence()) {
            drawsIn(group, reach.drawnSequences());
        }
    }

    /** A statement across groups is about to draw in this session, for {@link #drewIn}. */
    public void forgetOutdated(Target target) throws IOException {
        if (ofAll.outdated.contains(target.group())) {
            forget(target);
        }
    }

    /** The session has run DDL. Outside group 1 that exhausts new sequences by setval, whose value must not become that of currval. */
    public void afterDefinition(Target target) throws IOException {
        if (target.group() != Layout.FIRST_GROUP && !ofAll.drawn.contains(target.group())) {
            forget(target);
        }
    }

    private void forget(Target target) throws IOException {
        Backend session = target.backend();
        // Outside a block a follower could run it on its standby.
        session.execute(session.status() == 'I' ? "BEGIN READ WRITE; DISCARD SEQUENCES; COMMIT" : "DISCARD SEQUENCES");
        forEach(draws -> draws.outdated.remove(target.group()));
    }

    /** A statement has drawn in these groups, and one of them has the last value of each of its sequences. */
    public void drewIn(Set<Integer> groups, int last) {
        forEach(draws -> {
            draws.drawn.addAll(groups);
            draws.drawn.stream().filter(group -> group != last).forEach(draws.outdated::add);
            draws.latest = last;
        });
    }

    private void drawsIn(int group, Set<String> names) {
        if (names.isEmpty() || byName.size() + names.size() > SEQUENCES_MAX) {
            drawsIn(group);
        } else {
            ofAll.add(group);
            names.forEach(name ->
                    byName.computeIfAbsent(name, _ -> ofOtherNames.copy()).add(group));
        }
    }

    /** A statement may draw from any sequence in this group. */
    public void drawsIn(int group) {
        forEach(draws -> draws.add(group));
    }

    /** A statement may draw in all groups, in any order. */
    public void drawsAnywhere(Layout layout) {
        forEach(draws -> {
            draws.drawn.addAll(layout.groups());
            draws.outdated.addAll(draws.drawn);
        });
    }

    private void forEach(Consumer<Draws> change) {
        change.accept(ofAll);
        change.accept(ofOtherNames);
        byName.values().forEach(change);
    }

    /** Throws 0A000 if the error says that a group lacks a value which the client may have drawn. */
    public void explain(Rejected error, int group) {
        if (error.error().sqlState().equals("55000")
                && ROUTINES.contains(BackendMessage.field(error.message(), 'R'))
                && ofAll.drawn.stream().anyMatch(other -> other != group)) {
            throw Sql.unsupported(
                    "currval and lastval are unknown, because the session has used sequences in another group",
                    "Use INSERT ... RETURNING.");
        }
    }
}
