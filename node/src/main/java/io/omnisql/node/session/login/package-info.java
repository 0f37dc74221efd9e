/** The node's part of a login: the verifiers of roles, and the limits of the HTTP ports. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.session.login;
