/** Real nodes and plain PostgreSQL servers for tests, with faults between them. */
@org.jspecify.annotations.NullMarked
package io.omnisql.testkit;
