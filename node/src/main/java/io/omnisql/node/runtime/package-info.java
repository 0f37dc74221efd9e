/** Creates the components of a running node and connects them with each other. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.runtime;
