package io.omnisql.session.cluster;

import io.omnisql.postgres.login.ReadLevel;
import java.time.Duration;

/**
 * A read that waits until this node's own PostgreSQL may execute it.
 *
 * @param level a node that is not the leader treats {@code LEADER} like {@code LINEARIZABLE}, which is stronger
 * @param notBefore applied index that the read must see at least (a session token); 0 for none
 * @param maxStaleness at level local, the read sees every write that any node acknowledged up to this long before the read arrived;
 *     zero for no bound. Other levels ignore it
 * @param deadlineNanos on {@link System#nanoTime}'s clock
 */
public record ReadRequest(ReadLevel level, long notBefore, Duration maxStaleness, long deadlineNanos) {}
