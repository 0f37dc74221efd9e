/** Connections as streams of PostgreSQL's messages, which are passed on without being decoded. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.session.wire;
