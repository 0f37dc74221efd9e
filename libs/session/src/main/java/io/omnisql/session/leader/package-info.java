/** The leader's side of a session: it lets no answer leave that depends on undecided WAL. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.leader;
