/** Does for the objects of clients what pg_upgrade leaves undone: it guards their code, and restores their indexes and extensions. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.upgrade.schema;
