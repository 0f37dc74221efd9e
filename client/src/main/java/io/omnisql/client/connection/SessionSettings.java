package io.omnisql.client.connection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Settings for opening sessions and for their behaviour after a connection failure.
 *
 * @param targets at least one; sessions start at the first
 * @param maxStaleness the setting {@code omnisql.max_staleness}, in whole milliseconds; zero means no limit
 * @param requestTimeout maximum time of one attempt, including the connection set-up; a write that takes longer is unknown
 * @param writeRetry whether writes with an unknown outcome are sent again
 * @param retryTimeout maximum time of all attempts of one write together, with {@link WriteRetry#WITH_KEY}
 */
public record SessionSettings(
        List<Target> targets,
        Reconnect reconnect,
        ReadLevel readLevel,
        Duration maxStaleness,
        LevelBy levelBy,
        Duration requestTimeout,
        WriteRetry writeRetry,
        Duration retryTimeout) {
    /** The node to which a session reconnects. */
    public enum Reconnect {
        /** The node that the session has used before. */
        SAME,
        /** The next node in the list; after the last one the first. */
        NEXT
    }

    /** How the client sets the read level. */
    public enum LevelBy {
        /** {@code SET omnisql.read_level} (and {@code max_staleness}) after connecting. */
        SET,
        /** A startup option of the connection, as {@code options=-c …} in a URL. */
        OPTIONS
    }

    /** What the session does after a write with an unknown outcome. */
    public enum WriteRetry {
        /** It reports the write as unknown. */
        NEVER,
        /** It sends the write with {@code omnisql.idempotency_key} and repeats it until the outcome is known. */
        WITH_KEY
    }

    public SessionSettings {
        targets = List.copyOf(targets);
        if (targets.isEmpty()) {
            throw new IllegalArgumentException("No target to connect to");
        }
    }

    /** These settings with only this target and the strictest read level, to read the state of one node. */
    public SessionSettings onlyOf(Target target) {
        return new SessionSettings(
                List.of(target),
                Reconnect.SAME,
                ReadLevel.LINEARIZABLE,
                Duration.ZERO,
                levelBy,
                requestTimeout,
                writeRetry,
                retryTimeout);
    }

    /** These settings with the target list rotated by {@code steps}, so that sessions can start at different nodes. */
    public SessionSettings startingAt(int steps) {
        int first = steps % targets.size();
        List<Target> turned = new ArrayList<>(targets.subList(first, targets.size()));
        turned.addAll(targets.subList(0, first));
        return new SessionSettings(
                turned, reconnect, readLevel, maxStaleness, levelBy, requestTimeout, writeRetry, retryTimeout);
    }
}
