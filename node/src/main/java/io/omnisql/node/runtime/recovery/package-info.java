/** Turns the last node of a cluster that has lost its majority into a new cluster. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.runtime.recovery;
