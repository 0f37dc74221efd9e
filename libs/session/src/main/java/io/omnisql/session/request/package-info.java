/** A client's bytes as requests, its prepared statements, and the answers that the node gives itself. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.request;
