/** Migrates data folders of the releases whose log carried SQL text and row changes. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.migration;
