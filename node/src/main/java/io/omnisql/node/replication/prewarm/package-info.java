/** Keeps the leader's cached pages in the cache of each follower, so that a new leader does not begin with a cold one. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.prewarm;
