/** Host-based authentication: rules in the syntax of PostgreSQL's pg_hba.conf, which nodes and routers enforce themselves. */
@org.jspecify.annotations.NullMarked
package io.omnisql.base.hba;
