/** The login of nodes and routers: its state machine, startup parameters, the settings of a client, and SCRAM authentication. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.login;
