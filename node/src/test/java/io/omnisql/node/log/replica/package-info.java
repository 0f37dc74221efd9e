/** Tests of the replica's input queue and step executor. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.log.replica;
