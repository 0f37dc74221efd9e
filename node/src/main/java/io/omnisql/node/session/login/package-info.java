/** Startup parameters and SCRAM authentication. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.session.login;
