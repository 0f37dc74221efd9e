package io.omnisql.omnipaxos;

/** A condition that the protocol guarantees does not hold. The node must stop before it does damage. */
public final class InvariantViolation extends Error {
    private static final long serialVersionUID = 1L;

    /** Creates an error. The message names the condition and the values that violate it. */
    public InvariantViolation(String message) {
        super(message);
    }
}
