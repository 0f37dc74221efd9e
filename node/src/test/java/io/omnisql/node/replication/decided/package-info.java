/** Tests of the rules by which nodes derive the WAL from the log. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.decided;
