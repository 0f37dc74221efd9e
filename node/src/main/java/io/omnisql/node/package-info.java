/** Starts and stops the process of an OmniSQL node. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node;
