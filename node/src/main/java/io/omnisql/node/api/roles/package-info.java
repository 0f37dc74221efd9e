/** Creates, changes and drops database roles and schemas for the admin API. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.roles;
