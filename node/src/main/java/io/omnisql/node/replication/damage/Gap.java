package io.omnisql.node.replication.damage;

/**
 * Blocks that are zeros on this node's disk, or lie beyond the end of their file. Most gaps are harmless.
 *
 * @param positionMax a page that the WAL up to here has written would be on the disk, unless it was truncated or dropped since
 */
record Gap(Blocks blocks, long positionMax) {
    /** These blocks without a position, for the question whether a member has any valid page there. */
    Gap ofAnyAge() {
        return new Gap(blocks, Long.MAX_VALUE);
    }
}
