/** Bounds the connections of the HTTP ports that have not authenticated. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.connections;
