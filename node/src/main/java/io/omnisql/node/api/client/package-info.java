/** A blocking SQL client within the node's process. HTTP and the admin API reach the database through it. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.client;
