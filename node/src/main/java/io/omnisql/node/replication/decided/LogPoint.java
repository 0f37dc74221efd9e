package io.omnisql.node.replication.decided;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.session.cluster.Term;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the decided entries up to some slot amount to. A node can continue from it without the earlier entries.
 *
 * @param slot the first entry that is still needed: the WAL after {@code end} begins in it or later
 * @param epoch the epoch whose entries count; 0 if none do
 * @param term the latest term, unless another node has begun an epoch since
 * @param timelines all timelines, the oldest first; empty in a new cluster
 * @param end the end of the last complete record; 0 in a new cluster
 * @param lastRecord where that record begins
 */
public record LogPoint(
        long slot, long epoch, @Nullable Term term, List<Timeline> timelines, long end, long lastRecord) {
    /** The point before the first entry. */
    public static final LogPoint ORIGIN = originAt(0);

    /** How the WAL of a data folder relates to the decided WAL. */
    public enum Coverage {
        /** All of it is decided. */
        DECIDED,
        /** Its end may still be decided. */
        PENDING,
        /** Its end will never be decided. */
        DIVERGED
    }

    /** The point before the first entry of a log that begins at this slot. */
    public static LogPoint originAt(long slot) {
        return new LogPoint(slot, 0, null, List.of(), 0, 0);
    }

    /** The id of the last timeline; 0 in a new cluster. */
    public int timeline() {
        return timelines.isEmpty() ? 0 : timelines.getLast().id();
    }

    /** The timeline that follows this one; empty for the last one. */
    public Optional<Timeline> after(int timeline) {
        return timelines.stream().filter(later -> later.id() > timeline).findFirst();
    }

    /** Where each timeline but the last one ends, the oldest first. */
    public List<WalEnd> timelineEnds() {
        return IntStream.range(1, timelines.size())
                .mapToObj(i ->
                        new WalEnd(timelines.get(i - 1).id(), timelines.get(i).start()))
                .toList();
    }

    /** Whether a timeline of this promotion or initdb counts. */
    public boolean hasTimelineOf(UUID creator) {
        return timelines.stream().anyMatch(timeline -> timeline.creator().equals(creator));
    }

    /** Compares a data folder with this log. The caller must know that the folder's timeline is, or will be, the log's of that id. */
    public Coverage covers(WalEnd folder) {
        Optional<Timeline> next = after(folder.timeline());
        if (next.isPresent()) {
            return folder.position() <= next.get().start() ? Coverage.DECIDED : Coverage.DIVERGED;
        }
        return folder.timeline() == timeline() && folder.position() <= end ? Coverage.DECIDED : Coverage.PENDING;
    }

    /** The history file of a timeline of this log, in PostgreSQL's format. */
    public String history(int timeline) {
        var text = new StringBuilder();
        for (int i = 1; i < timelines.size() && timelines.get(i).id() <= timeline; i++) {
            text.append(timelines.get(i - 1).id())
                    .append('\t')
                    .append(Lsn.text(timelines.get(i).start()));
            text.append("\tno recovery target specified\n");
        }
        return text.toString();
    }
}
