/** Connects the rules of replication with the node's threads, its log, its peers and its PostgreSQL. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.engine;
