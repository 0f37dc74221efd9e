package io.omnisql.operator.plan.migration;

/** Whether clients have open prepared transactions in a cluster of the old engine. The migration cannot keep them. */
public sealed interface PreparedTransactions {
    /** None is open, or the operator has no way to ask. In that case the new nodes find them, and refuse. */
    record None() implements PreparedTransactions {}

    /** This number of them is open. */
    record Open(long count) implements PreparedTransactions {}

    /** The query failed. */
    record Unknown(String why) implements PreparedTransactions {}
}
