/** The node's part of a login: TLS, the lookup of roles, and the limits of the HTTP ports. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.login;
