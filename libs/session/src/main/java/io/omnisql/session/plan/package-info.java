/** All decisions about a request, without threads, clocks or sockets: its plan, and the state machine that carries that out. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.plan;
