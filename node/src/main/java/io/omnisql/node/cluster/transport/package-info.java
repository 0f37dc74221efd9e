/** Connections between nodes: frames over TCP, authentication, reconnection, back-pressure, calls and their answers. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.cluster.transport;
