package io.omnisql.node.replication.role;

import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.omnipaxos.Ballot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Makes sure, once in each epoch, that the primary's WAL continues the log's, and that the log knows the primary's timeline. */
final class Timelines {
    private final Consensus log;
    private final Database database;
    private final Rejoin rejoin;
    private @Nullable Checked checked;

    /** @param isNew whether the primary's timeline had to be announced */
    private record Checked(long epoch, long from, boolean isNew) {}

    Timelines(Consensus log, Database database, Rejoin rejoin) {
        this.log = log;
        this.database = database;
        this.rejoin = rejoin;
    }

    /**
     * Where the stream of this point's epoch begins. Empty while PostgreSQL starts, and until a new timeline is decided: if the log
     * refused only that entry, the WAL after it would count as part of the previous timeline.
     *
     * @throws IOException if the primary has another history than the log; its data are given up then
     */
    OptionalLong streamStart(Ballot ballot, LogPoint point) throws IOException {
        Checked last = checked;
        if (last == null || last.epoch != point.epoch()) {
            Database.Identity primary = database.identify();
            if (primary == null) {
                return OptionalLong.empty();
            }
            last = checkAndAnnounce(primary, ballot, point);
            checked = last;
        }
        boolean isKnown = !last.isNew || log.progress().hasAnnouncedTimeline(last.epoch);
        return isKnown ? OptionalLong.of(last.from) : OptionalLong.empty();
    }

    private Checked checkAndAnnounce(Database.Identity primary, Ballot ballot, LogPoint point) throws IOException {
        UUID creator = Objects.requireNonNull(database.copy().creator());
        List<Timeline> timelines = new ArrayList<>(point.timelines());
        boolean isNew = !point.hasTimelineOf(creator);
        long from = timelines.isEmpty() ? primary.checkpoint() : point.end();
        if (isNew) {
            timelines.add(new Timeline(primary.timeline(), from, creator, primary.systemId()));
        }
        List<WalEnd> history = IntStream.range(1, timelines.size())
                .mapToObj(i ->
                        new WalEnd(timelines.get(i - 1).id(), timelines.get(i).start()))
                .toList();
        if (!history.equals(primary.history())
                || primary.timeline() != timelines.getLast().id()
                || primary.systemId() != timelines.getFirst().systemId()) {
            database.kill();
            rejoin.giveUp(
                    Discard.OTHER_HISTORY, "its history is " + primary.history() + ", that of the log " + history);
            throw new IOException("PostgreSQL's timeline does not begin at the end of the log");
        }
        if (isNew) {
            log.append(ballot, new LogEntry.NewTimeline(point.epoch(), timelines.getLast()));
        }
        return new Checked(point.epoch(), from, isNew);
    }
}
