/** Tests of the transport between nodes, with fuzzed codecs and real sockets. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.cluster.transport;
