/** Tests of verifiers. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.scram;
