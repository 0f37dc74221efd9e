/** One client's sessions in the groups and in the router's PostgreSQL, with their statements and settings. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.state;
