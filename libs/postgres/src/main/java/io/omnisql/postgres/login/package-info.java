/** Startup parameters, the settings of a client, and SCRAM authentication. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.login;
