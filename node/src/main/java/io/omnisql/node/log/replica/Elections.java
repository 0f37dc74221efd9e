package io.omnisql.node.log.replica;

import java.time.Duration;

/**
 * How stable the leadership is, as one node sees it.
 *
 * @param timeout the election timeout in force, from one to ten times the configured one
 * @param recent the number of elections and handovers in the last ten minutes
 */
public record Elections(Duration timeout, int recent) {}
