package io.omnisql.operator.plan.model;

/** A voter in a configuration. The ID and the incarnation identify it; the address can change. */
public record Member(long memberId, String incarnation, String address, int priority) {
    private static final int DIGITS_MAX = 4;

    /** Ordinal of the pod in the member's address, POD-N.SERVICE…; -1 if the address does not belong to a pod. */
    public int ordinal() {
        int dot = address.indexOf('.');
        int end = dot < 0 ? address.length() : dot;
        int start = address.lastIndexOf('-', end) + 1;
        // No regular expression: the planner calls this for each pair of members.
        for (int place = start; place < end; place++) {
            if (!Character.isDigit(address.charAt(place))) {
                return -1;
            }
        }
        return start < end && end - start <= DIGITS_MAX ? Integer.parseInt(address, start, end, 10) : -1;
    }
}
