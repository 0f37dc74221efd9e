/** Tests of the parts that connect replication with the node. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.engine;
