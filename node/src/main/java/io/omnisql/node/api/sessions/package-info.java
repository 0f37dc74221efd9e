/** The sessions of the whole cluster, for the SQL view, the console and the admin API. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.sessions;
