/** Runs statements that need several groups, through the router's PostgreSQL. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.across;
