package io.omnisql.operator.reconcile.admin;

/** A node refused for good to become a new cluster. The operator does not repeat the order. */
public final class RecoveryRefusal extends NodeRefusal {
    private static final long serialVersionUID = 1L;

    public RecoveryRefusal(NodeRefusal refusal) {
        super(String.valueOf(refusal.getMessage()), refusal.isConflict());
    }
}
