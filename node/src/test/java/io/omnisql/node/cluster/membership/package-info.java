/** Tests of the membership rules, without a network. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.cluster.membership;
