/** Does what the plan and the state machine of a request ask for, at real servers. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.execution;
