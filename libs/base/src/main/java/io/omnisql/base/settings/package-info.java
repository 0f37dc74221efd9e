/** Typed and checked settings, for the programs that start without Quarkus. */
@org.jspecify.annotations.NullMarked
package io.omnisql.base.settings;
