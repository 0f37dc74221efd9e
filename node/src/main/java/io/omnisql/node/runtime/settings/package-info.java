/** The settings of a node: their names, defaults and checks, and the limits that components share. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.runtime.settings;
