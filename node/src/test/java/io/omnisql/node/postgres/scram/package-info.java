/** Tests of verifiers. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.postgres.scram;
