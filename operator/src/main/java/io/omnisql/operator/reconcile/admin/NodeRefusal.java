package io.omnisql.operator.reconcile.admin;

/**
 * A node did not confirm a request: it failed, refused, or did not answer. The next observation shows whether the request took effect.
 */
public sealed class NodeRefusal extends Exception permits RecoveryRefusal {
    private static final long serialVersionUID = 1L;

    private final boolean conflict;

    public NodeRefusal(String message) {
        this(message, false);
    }

    NodeRefusal(String message, boolean conflict) {
        super(message);
        this.conflict = conflict;
    }

    /** Whether the request contradicts the node's state. Repeating it does not help. */
    public boolean isConflict() {
        return conflict;
    }
}
