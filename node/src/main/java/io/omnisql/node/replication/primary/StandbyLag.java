package io.omnisql.node.replication.primary;

import java.time.Duration;

/**
 * How far the most advanced working standby is behind the log.
 *
 * @param time the age of the oldest decided WAL that it lacks
 * @param commitLimit commits after this position must wait for it
 */
public record StandbyLag(Duration time, long commitLimit) {
    /** No commit waits for a standby. */
    public static final StandbyLag NONE = new StandbyLag(Duration.ZERO, Long.MAX_VALUE);
}
