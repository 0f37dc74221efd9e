/** Tests of the decisions about roles that need no simulator. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.replication.role;
