/** Decides where each statement of a client runs, and runs it there. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.execution;
