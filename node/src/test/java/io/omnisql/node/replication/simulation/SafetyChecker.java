package io.omnisql.node.replication.simulation;

import com.google.errorprone.annotations.FormatMethod;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Knows the decided WAL as a list of the model's records, and checks against it what nodes and clients see. The list only grows, so a commit
 * that is in it when its client learns of it is never lost.
 */
final class SafetyChecker {
    /** Follows the decided entries from the first one on, without restarts or snapshots. */
    private final WalProgress reference =
            new WalProgress(PostgresVersion.DEFAULT, LogPoint.ORIGIN, WalProgress.Events.NONE);

    private final List<LogPoint> pointsByIndex = new ArrayList<>(List.of(LogPoint.ORIGIN));
    private final List<WalRecord> decided = new ArrayList<>();
    private final Map<Long, WalRecord> streamedByEpoch = new HashMap<>();
    private final Map<WalRecord, Write> commits = new HashMap<>();
    private final Set<Integer> committedNumbers = new HashSet<>();
    private final Set<Term> terms = new HashSet<>();
    private @Nullable Term latestTerm;
    private boolean hadSingleMember;

    @FormatMethod
    static void check(boolean holds, String violation, @Nullable Object... details) {
        if (!holds) {
            throw new AssertionError(String.format(violation, details));
        }
    }

    /** A primary whose WAL ends with this record appends to the log. */
    void streamed(long epoch, WalRecord last) {
        streamedByEpoch.put(epoch, last);
    }

    void committing(Write write, WalRecord commit) {
        write.commit = commit;
        commits.put(commit, write);
    }

    void decided(long from, List<Entry> entries) {
        for (long slot = reference.decided().index(); slot < from + entries.size(); slot++) {
            Entry entry = entries.get((int) (slot - from));
            LogPoint before = reference.decided().point();
            reference.add(slot, List.of(entry));
            LogPoint point = reference.decided().point();
            pointsByIndex.add(point);
            latestTerm = point.term() == null ? latestTerm : point.term();
            hadSingleMember |=
                    entry instanceof Entry.StopSign stop && stop.next().quorum().accept() == 1;
            if (point.end() != before.end()) {
                extend(before.epoch(), point);
            }
        }
    }

    private void extend(long epoch, LogPoint point) {
        WalRecord last =
                Objects.requireNonNull(streamedByEpoch.get(epoch), "The WAL grows in an epoch without a stream");
        last = last.completeAt(point.end());
        check(last.end() == point.end(), "The decided WAL ends within a record of its primary");
        checkTimelines(point.timelines(), last.branch());
        Deque<WalRecord> added = new ArrayDeque<>(List.of(last));
        while (added.element().number() > decided.size()) {
            added.addFirst(added.element().previous());
        }
        boolean continues = decided.isEmpty() || added.element().previous().equals(decided.getLast());
        check(continues, "The decided WAL continues with the records of another history");
        for (WalRecord record : added) {
            decided.add(record);
            Write write = commits.get(record);
            if (write != null) {
                check(
                        !(write.outcome instanceof Outcome.RolledBack),
                        "%s is decided after it was reported as rolled back",
                        write);
                check(committedNumbers.add(write.number), "%s is decided twice", write);
            }
        }
    }

    private static void checkTimelines(List<Timeline> timelines, Branch actual) {
        check(!timelines.isEmpty(), "WAL is decided without a timeline");
        List<WalEnd> history = IntStream.range(1, timelines.size())
                .mapToObj(i ->
                        new WalEnd(timelines.get(i - 1).id(), timelines.get(i).start()))
                .toList();
        var logged =
                new Branch(timelines.getFirst().systemId(), timelines.getLast().id(), history);
        check(logged.equals(actual), "WAL of %s is decided as part of %s", actual, logged);
    }

    boolean isDecided(@Nullable WalRecord record) {
        return record != null
                && record.number() < decided.size()
                && decided.get(record.number()).equals(record);
    }

    /** The entries right after a node's base may add nothing to it. */
    void derived(Node node, WalProgress progress) {
        WalProgress.Stage stage = progress.decided();
        LogPoint expected = pointsByIndex.get((int) stage.index());
        boolean isAtBase = stage.point().end() == progress.base().end()
                && expected.end() <= stage.point().end();
        check(isAtBase || stage.point().equals(expected), "%s derives %s instead of %s", node, stage.point(), expected);
    }

    /** A standby has received these bytes. Returns the last record that is complete with them. */
    WalRecord received(Node node, long position, byte[] bytes) {
        check(
                decided.getLast().has(position, bytes),
                "The standby of %s gets bytes that are not the decided WAL",
                node);
        return decided.getLast()
                .completeAt(Math.max(position + bytes.length, decided.getFirst().end()));
    }

    /** A primary that has recovered up to this record admits clients. */
    void admitted(Node node, Term term, @Nullable WalRecord recovered) {
        check(isDecided(recovered), "%s admits clients while undecided WAL is visible", node);
        check(terms.add(term), "%s resumes a term", node);
    }

    /** The last term whose opening is decided. */
    @Nullable
    Term latestTerm() {
        return latestTerm;
    }

    /** Whether one node alone could decide at some time. */
    boolean hadSingleMember(Scenario scenario) {
        return hadSingleMember || scenario.members() == 1;
    }

    void acknowledged(Write write) {
        check(isDecided(write.commit), "%s is acknowledged before it is decided", write);
    }

    void reported(Write write, Outcome outcome) {
        switch (outcome) {
            case Outcome.Committed committed -> {
                WalRecord commit = write.commit;
                check(isDecided(commit), "%s is reported as committed, but is not decided", write);
                String result = StandardCharsets.US_ASCII
                        .decode(committed.result().duplicate())
                        .toString();
                check(result.equals(Integer.toString(write.number)), "%s gets the result %s", write, result);
                long shown = pointsByIndex.get((int) committed.index()).end();
                check(commit != null && shown >= commit.end(), "%s gets an index that does not cover it", write);
            }
            case Outcome.RolledBack _ ->
                check(!isDecided(write.commit), "%s is reported as rolled back, but is decided", write);
            case Outcome.Unknown _ -> {}
        }
    }

    /** What all decided entries amount to. */
    LogPoint point() {
        return reference.decided().point();
    }

    int timeline() {
        return point().timeline();
    }

    int terms() {
        return terms.size();
    }
}
