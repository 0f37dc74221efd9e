package io.omnisql.session.grace;

import java.util.Map;

/**
 * What this node has seen of a term that is over.
 *
 * @param seenFrom it knows all commits and drops of the term after this index
 * @param commitIndex that of the last commit
 * @param drops the backends that ended although their sessions might not know it, with the index at which the log says so
 */
public record FormerTerm(long id, long seenFrom, long commitIndex, Map<Integer, Long> drops) {
    /** Whether nobody else can have held the claimant's locks in this term, and no notification can have missed it. */
    public boolean honours(Claim claim) {
        return claim.term() == id
                && claim.aliveIndex() >= Math.max(seenFrom, drops.getOrDefault(claim.processId(), 0L))
                && claim.heardIndex() >= Math.max(seenFrom, commitIndex);
    }
}
