package io.omnisql.router.session;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps currval and lastval of one client right. Its session in a group knows only the values that it has drawn itself. So it must forget
 * them once another group may have drawn later ones. That costs a request, and begins only when the client first asks for a value.
 */
final class LastValues {
    private static final Set<String> ROUTINES = Set.of("currval_oid", "lastval");

    private final Set<Integer> drawn = new HashSet<>();
    private final Set<Integer> outdated = new HashSet<>();
    private int latest = Layout.FIRST_GROUP;
    private boolean isAsked;

    /** The group that may have drawn last. */
    int group() {
        return latest;
    }

    /** This statement is about to run in a group's session. */
    void before(Reach reach, Target target) throws IOException {
        int group = target.site().group();
        boolean draws = reach.mayDraw();
        isAsked |= reach.has(Feature.LAST_VALUE);
        if (isAsked && (draws || reach.has(Feature.LAST_VALUE)) && outdated.contains(group)) {
            Backend session = target.backend();
            // Outside a block a follower could run it on its standby.
            session.execute(
                    session.status() == 'I' ? "BEGIN READ WRITE; DISCARD SEQUENCES; COMMIT" : "DISCARD SEQUENCES");
            outdated.remove(group);
        }
        if (draws) {
            drawsIn(group);
        }
    }

    /** A statement may draw in this group. */
    void drawsIn(int group) {
        if (group != latest && drawn.contains(latest)) {
            outdated.add(latest);
        }
        drawn.add(group);
        latest = group;
    }

    /** A statement may draw in all groups, in any order. */
    void drawsAnywhere(Layout layout) {
        drawn.addAll(layout.groups());
        outdated.addAll(drawn);
    }

    /** Throws 0A000 if the error says that a group lacks a value which the client may have drawn. */
    void explain(Rejected error, int group) {
        if (error.error().sqlState().equals("55000")
                && ROUTINES.contains(BackendMessage.field(error.message(), 'R'))
                && drawn.stream().anyMatch(other -> other != group)) {
            throw Sql.unsupported(
                    "currval and lastval are unknown, because the session has used sequences in another group",
                    "Use INSERT ... RETURNING.");
        }
    }
}
