/** Connections as byte streams with back pressure, and waits on their event loop. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.wire;
