package io.omnisql.session.grace;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Follows the decided log, so that this node can judge the claims from one term if it leads the next. Thread-safe. */
public final class TermHistory {
    /** A longer list is forgotten from its start, which only refuses the claims of sessions that have been idle since then. */
    public static final int DROPS_MAX = 4_096;

    private final LinkedHashMap<Integer, Long> drops = new LinkedHashMap<>();
    private @Nullable Long term;
    private @Nullable FormerTerm former;
    private long seenFrom;
    private long commitIndex;

    /** The log is in this term at this index. That is news only if this node has not seen the term open. */
    public synchronized void within(long id, long index) {
        if (term == null) {
            term = id;
            seenFrom = index;
        }
    }

    /** A snapshot has replaced entries that this node never saw. */
    public synchronized void skipped() {
        term = null;
        former = null;
    }

    /** A term has opened. Only the last one before it has claims: an earlier claim was either taken up there, or is too late. */
    public synchronized void opened(long id) {
        if (term == null || term != id) {
            former = term == null ? null : new FormerTerm(term, seenFrom, commitIndex, Map.copyOf(drops));
            term = id;
            seenFrom = 0;
            commitIndex = 0;
            drops.clear();
        }
    }

    /** A transaction has committed. Every notification has such a commit. */
    public synchronized void committed(long index) {
        commitIndex = index;
    }

    /** The leader has logged these process ids, of four bytes each. */
    public synchronized void dropped(ByteBuffer processIds, long index) {
        for (ByteBuffer rest = processIds.slice(); rest.remaining() >= Integer.BYTES; ) {
            drops.putLast(rest.getInt(), index);
            if (drops.size() > DROPS_MAX) {
                seenFrom = Math.max(seenFrom, drops.pollFirstEntry().getValue());
            }
        }
    }

    /** That of the last commit in the present term; 0 if there is none. */
    public synchronized long commitIndex() {
        return commitIndex;
    }

    /** The term before this one; null if this node does not know it. */
    public synchronized @Nullable FormerTerm before(long id) {
        return term != null && term == id ? former : null;
    }
}
