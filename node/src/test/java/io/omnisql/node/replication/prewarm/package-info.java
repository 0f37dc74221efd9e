/** Tests of how a follower caches the leader's pages. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.prewarm;
