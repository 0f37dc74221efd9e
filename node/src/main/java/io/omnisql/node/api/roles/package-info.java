/** Gives roles, databases, schemas and extensions the state that the admin API requests. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.roles;
