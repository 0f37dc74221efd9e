package io.omnisql.node.replication.damage;

/**
 * The members' word on pages that this node lacks. A valid page does not name its file, so one member that has it proves nothing against
 * as many that lack it: that member may be the wrong one.
 *
 * @param members all that vote, also those that have not answered
 * @param having those that have the pages; at least one
 * @param lacking those that certainly lack them, with this node if it votes
 */
record Vote(int members, int having, int lacking) {
    /** What follows for this node's copy. */
    enum Outcome {
        /** A majority has the pages, so this node has lost them. */
        LOST,
        /** That depends on members that have not answered. */
        OPEN,
        /** Half of the members have the pages, and the other half lacks them. */
        TIED,
        /** A majority is like this node. */
        WITH_MAJORITY
    }

    Outcome outcome() {
        int majority = members / 2 + 1;
        if (lacking >= majority) {
            return Outcome.WITH_MAJORITY;
        }
        if (having >= majority) {
            return Outcome.LOST;
        }
        return having + lacking == members ? Outcome.TIED : Outcome.OPEN;
    }
}
