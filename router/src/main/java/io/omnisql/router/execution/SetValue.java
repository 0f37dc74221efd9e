package io.omnisql.router.execution;

import io.omnisql.router.catalog.Layout;
import io.omnisql.router.change.SequenceBlocks;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Row;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Runs a statement that calls setval, with {@code omnisql.setval} in its place. That function notes a value which is outside the group's
 * block of a sequence, as the highest id after an import is. Then all groups skip the ids that are in use.
 */
final class SetValue {
    private static final Set<String> REPLACED = Set.of("setval", "pg_get_serial_sequence");

    private final Shared shared;
    private final Targets targets;
    private final Blocks blocks;
    private final Channel client;
    private final Direct direct;
    private final Everywhere everywhere;

    SetValue(Shared shared, Targets targets, Blocks blocks, Channel client, Direct direct, Everywhere everywhere) {
        this.shared = shared;
        this.targets = targets;
        this.blocks = blocks;
        this.client = client;
        this.direct = direct;
        this.everywhere = everywhere;
    }

    /** Whether the request itself calls setval. A cursor would do that only later. */
    static boolean handles(Request request) {
        return request.statement().outline().has(Outline.Mark.SET_VALUE)
                && request.executed() == null
                && !request.outline().has(0, "declare");
    }

    /** Returns the session that has run it. */
    Target run(Request request) throws IOException {
        blocks.beginImplicit();
        long start = client.position();
        Target target = direct.run(OwnFunctions.inPlaceOf(REPLACED, request));
        try {
            Backend group = target.isInGroup() ? target.backend() : repeatInFirstGroup(target.backend());
            for (Row noted : group.execute("SELECT * FROM omnisql.take_set_values()")) {
                setEverywhere(noted.text(0), noted.number(1));
            }
        } catch (IOException | RuntimeException e) {
            client.takeBack(start);
            throw e;
        }
        return target;
    }

    /** The router's PostgreSQL only notes the calls of a statement across groups. */
    private Backend repeatInFirstGroup(Backend engine) throws IOException {
        Backend first = joinAll(shared.catalog().layout()).getFirst();
        for (Row call : engine.execute("SELECT * FROM omnisql.take_setval_calls()")) {
            first.query("SELECT omnisql.setval($1, $2, $3)", call.text(0), call.text(1), call.text(2));
        }
        return first;
    }

    private void setEverywhere(String sequence, long value) throws IOException {
        Layout layout = shared.catalog().refresh();
        targets.lastValues().drawsAnywhere(layout);
        OptionalLong highest = new SequenceBlocks(joinAll(layout)).set(sequence, value);
        if (highest.isPresent()) {
            new SequenceBlocks(joinAll(blocks.transaction().change().layout()))
                    .moveBlocksPast(sequence, highest.getAsLong());
        }
    }

    private List<Backend> joinAll(Layout layout) throws IOException {
        return everywhere.join(blocks.transaction(), layout).values().stream()
                .map(Target::backend)
                .toList();
    }
}
