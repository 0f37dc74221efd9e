package io.omnisql.node.replication.simulation;

import io.omnisql.testkit.Mutant;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Mutation tests: each mutant breaks one rule of replication in the real source, and the simulation must detect it. */
@Tag("long")
@Tag("full")
class MutantsTest {
    /** Most mutants need fewer than twenty seeds, the rarest one or two hundred. */
    private static final int SEEDS_MAX = 2_000;

    @TempDir
    Path folder;

    static Stream<Mutant> mutants() {
        return Stream.of(
                        inTheLog(),
                        inTheFeedOfStandbys(),
                        inPromotions(),
                        inTerms(),
                        inRejoins(),
                        afterPowerCuts(),
                        inSnapshots(),
                        inOutcomes())
                .flatMap(List::stream);
    }

    private static List<Mutant> inTheLog() {
        return List.of(
                new Mutant(
                        "the end of the log includes an incomplete record",
                        "decided/DecidedWal",
                        "timelines, parser.end(),",
                        "timelines, parser.position(),"),
                new Mutant(
                        "WAL counts outside its epoch",
                        "decided/DecidedWal",
                        "wal.epoch() == point.epoch()",
                        "wal.epoch() != 0"),
                new Mutant(
                        "WAL counts at any position",
                        "decided/DecidedWal",
                        "long known = parser.position() - wal.start();",
                        "long known = 0;"),
                new Mutant(
                        "a refused entry needs no new epoch", "role/Epochs", "&& last.refusals == log.refusals()", ""),
                new Mutant(
                        "checksums are not verified",
                        "wal/WalParser",
                        "(int) checksum.getValue() != header.getInt(CHECKSUM_OFFSET)",
                        "false"),
                new Mutant(
                        "a record that a crash has cut off is not cancelled",
                        "wal/WalParser",
                        "(flags & internals.walOverwriteFlag()) != 0",
                        "false"));
    }

    private static List<Mutant> inTheFeedOfStandbys() {
        return List.of(
                new Mutant(
                        "a standby gets bytes that do not count",
                        "decided/WalCursor",
                        "progress.countsUntil(wal.epoch(), durable.point())",
                        "limit"),
                new Mutant(
                        "a standby gets WAL that is not durable in its log",
                        "decided/WalProgress",
                        "&& notDurable.element().index() <= index",
                        ""),
                new Mutant(
                        "the log is trimmed ahead of the standby",
                        "decided/WalProgress",
                        "&& notApplied.element().point().end() <= position",
                        ""),
                new Mutant(
                        "the lag of the standbys has no bound",
                        "engine/StandbyReports",
                        "sample.end > replayed",
                        "false"),
                new Mutant(
                        "vacuum ignores the oldest query at a standby",
                        "engine/StandbyReports",
                        "received.report.xmin).filter(xmin -> xmin != 0).min()",
                        "received.report.xmin).filter(xmin -> xmin != 0).max()"));
    }

    private static List<Mutant> inPromotions() {
        return List.of(
                new Mutant(
                        "a standby is promoted before it has the end of the log",
                        "role/RoleMachine",
                        "database.replayed() >= point.end()",
                        "true"),
                new Mutant(
                        "a timeline may begin anywhere",
                        "role/Timelines",
                        "!history.equals(primary.history())",
                        "false"),
                new Mutant(
                        "WAL is streamed before its timeline is decided",
                        "role/Timelines",
                        "log.progress().hasAnnouncedTimeline(last.epoch)",
                        "true"),
                new Mutant(
                        "any former primary may continue",
                        "role/Copy",
                        "point.timelines().getLast().creator().equals(creator)",
                        "true"),
                new Mutant(
                        "a promotion is recorded after it has begun",
                        "role/RoleMachine",
                        "steps.accept(Step.STANDBY_CAUGHT_UP);",
                        "database.promote();"),
                new Mutant(
                        "an unfinished promotion keeps its history file",
                        "role/Rejoin",
                        "database.undoPromotion(promotedAt.timeline());",
                        ""));
    }

    private static List<Mutant> inTerms() {
        return List.of(
                new Mutant(
                        "clients are admitted before the barrier",
                        "role/RoleMachine",
                        "streaming.barrier.isDone()",
                        "!point.timelines().isEmpty()"),
                new Mutant(
                        "clients are admitted while one node has the data",
                        "role/RoleMachine",
                        "&& hasSecondCopy(status, point)",
                        ""),
                new Mutant(
                        "a deposed leader keeps its primary",
                        "role/RoleMachine",
                        "isDeposed(status, decided.point())",
                        "false"),
                new Mutant(
                        "a node without usable data keeps the leadership",
                        "role/RoleMachine",
                        "return !rejoin.isCopying() &&",
                        "return true ||"),
                new Mutant(
                        "a planned handover does not shut the primary down",
                        "role/RoleMachine",
                        "= database.shutDown();",
                        "= true;"),
                new Mutant(
                        "a node does not notice that its PostgreSQL has failed",
                        "role/RoleMachine",
                        "database.checkRunning();",
                        ""));
    }

    static List<Mutant> inLeases() {
        return List.of(
                new Mutant(
                        "a term opens during the former leader's lease",
                        "role/RoleMachine",
                        "&& formerLease.isOver(status, now)",
                        ""),
                new Mutant(
                        "the wait for the former lease has no margin for the rates of clocks",
                        "role/FormerLease",
                        ".plus(LeaderLease.DURATION.dividedBy(4))",
                        ""),
                new Mutant(
                        "the wait for the former lease counts from an earlier election",
                        "role/FormerLease",
                        "&& election.ballot.equals(status.promise())",
                        ""),
                new Mutant(
                        "any former term counts as ended", "role/FormerLease", "log.isReportedAsEnded(former)", "true"),
                new Mutant(
                        "a failed confirmation renews the lease",
                        "role/Confirmations",
                        "outcome instanceof ReadOutcome.Ready &&",
                        ""));
    }

    private static List<Mutant> inRejoins() {
        return List.of(
                new Mutant(
                        "an undecided timeline passes for the decided one with its id",
                        "role/Rejoin",
                        "!copy.isComparableWith(point)",
                        "false"),
                new Mutant(
                        "a former primary rejoins with undecided WAL",
                        "role/Rejoin",
                        "case DIVERGED -> rewind(status);",
                        "case DIVERGED -> database.record(Copy.STANDBY);"),
                new Mutant(
                        "a former primary rejoins without a checkpoint since its promotion",
                        "role/Rejoin",
                        "!database.lacksCheckpointSincePromotion()",
                        "true"),
                new Mutant(
                        "a rewound copy keeps the undecided WAL of its former timeline",
                        "role/Rejoin",
                        "database.eraseBeyond(point.timelineEnds());",
                        ""),
                new Mutant(
                        "a rewind is not recorded before it begins",
                        "role/Rejoin",
                        "database.record(Copy.MISSING); steps.accept(Step.REWIND_RECORDED);",
                        ""));
    }

    private static List<Mutant> afterPowerCuts() {
        return List.of(
                new Mutant(
                        "data that lack decided WAL continue their timeline",
                        "role/RoleMachine",
                        "database.walEnd().position() < decided.point().end()",
                        "false"),
                new Mutant(
                        "the log is trimmed ahead of the primary's flush",
                        "decided/WalProgress",
                        "Math.min(position, flushedUntil)",
                        "position"),
                new Mutant(
                        "a former primary keeps the records after a hole",
                        "role/Rejoin",
                        "database.eraseAfterWalEnd();",
                        ""));
    }

    private static List<Mutant> inSnapshots() {
        return List.of(
                new Mutant("a handover interrupts a rewind", "role/RoleMachine", "!database.servesRewind()", "true"),
                new Mutant(
                        "a snapshot counts before its WAL is decided",
                        "role/Rejoin",
                        "database.record(Copy.FOREIGN); database.skipToSnapshot();",
                        "database.record(Copy.STANDBY); database.skipToSnapshot();"),
                new Mutant(
                        "a standby that rejects the decided WAL is never replaced",
                        "role/RoleMachine",
                        "database.rejectsWal()",
                        "false"),
                new Mutant(
                        "a damaged standby is never replaced",
                        "role/RoleMachine",
                        "failures >= STANDBY_FAILURES_MAX",
                        "false"));
    }

    private static List<Mutant> inOutcomes() {
        return List.of(
                new Mutant(
                        "writes of earlier terms get no outcome", "decided/DecidedWal", "listener.opened(opened);", ""),
                new Mutant(
                        "a node that skips entries reports writes as rolled back",
                        "decided/WalProgress",
                        "events.skipped();",
                        ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void simulationFindsTheMutant(Mutant mutant) throws Exception {
        mutant.assertFound("io.omnisql.node.replication", Simulation.class, SEEDS_MAX, folder);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("inLeases")
    void simulationOfLeasesFindsTheMutant(Mutant mutant) throws Exception {
        mutant.assertFound("io.omnisql.node.replication", LeaseSimulation.class, SEEDS_MAX, folder);
    }
}
