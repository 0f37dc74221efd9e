package io.omnisql.session.replay;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.session.plan.BlockLimits;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Reads the {@link BlockLimits} of a replayed block, and sets its timer. None of these statements takes a snapshot. */
public final class BlockTimeouts {
    private BlockTimeouts() {}

    /** Those that the target has now, also by SET LOCAL. */
    public static Future<BlockLimits> at(Target target, Duration limit) {
        Script show =
                new Script().add("SHOW idle_in_transaction_session_timeout").add("SHOW transaction_timeout");
        return target.call(show.closePortal().end(), 1, limit).map(BlockTimeouts::of);
    }

    private static BlockLimits of(Answer shown) {
        List<Duration> values = shown.rows().stream()
                .map(row -> new String(Objects.requireNonNull(row.getFirst()), StandardCharsets.US_ASCII))
                .map(text -> Objects.requireNonNull(ClientSettings.duration(text)))
                .toList();
        return new BlockLimits(values.get(0), values.get(1));
    }

    /** Gives the block at this target the time that it has {@link BlockLimits#left}. */
    public static Future<?> resume(Target target, BlockLimits inBlock, Duration left, Duration limit) {
        if (left.isZero()) {
            return Future.succeededFuture();
        }
        // Zero stops the timer, the next value starts it, and the last is only for the client to see.
        var restart = new Script();
        for (long millis : new long[] {0, left.toMillis(), inBlock.transaction().toMillis()}) {
            restart.add("SET LOCAL transaction_timeout = " + millis);
        }
        return target.call(restart.closePortal().end(), 1, limit).map(Answer::rows);
    }
}
