/** The PostgreSQL sessions behind a client's session, and the state that is copied between them. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.state;
