package io.omnisql.omnipaxos;

import com.google.errorprone.annotations.FormatMethod;

/** Checks that stay on in production. */
final class Invariants {
    private Invariants() {}

    /** Throws an {@link InvariantViolation}, which stops the node, if {@code holds} is false. */
    @FormatMethod
    static void check(boolean holds, String format, Object... arguments) {
        if (!holds) {
            throw new InvariantViolation(String.format(format, arguments));
        }
    }
}
