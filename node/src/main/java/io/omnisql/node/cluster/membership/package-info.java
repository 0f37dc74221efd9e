/** Cluster membership: the identity of this node on disk, the bootstrap of a cluster, and the rules for changing its members. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.cluster.membership;
