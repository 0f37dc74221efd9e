package io.omnisql.node.upgrade;

import io.omnisql.testkit.Mutant;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Mutation tests: each mutant breaks one rule of the upgrade in the real source, and the simulation must detect it. */
@Tag("long")
@Tag("full")
class UpgradeMutantsTest {
    /** Most mutants need fewer than a hundred seeds, the rarest several hundred. */
    private static final int SEEDS_MAX = 3_000;

    static Stream<Mutant> mutants() {
        return Stream.of(onTheWayForward(), inVotes(), onTheWayBack(), inWaits())
                .flatMap(List::stream);
    }

    private static List<Mutant> onTheWayForward() {
        return List.of(
                new Mutant(
                        "the source converts while members still run",
                        "Participant",
                        "if (!members.before(Stage.SEALED).isEmpty())",
                        "members.states().values().removeIf(each -> each.oldLog() == null); if (false)"),
                new Mutant(
                        "the source converts data that lack another leader's writes",
                        "Participant",
                        "|| end.timeline() != control.checkpointTimeline() || end.lastRecord() > control.checkpoint()",
                        ""),
                new Mutant(
                        "the source never keeps a copy",
                        "Participant",
                        "releaseData(completeCopies == 1)",
                        "releaseData(false)"),
                new Mutant("the partner gives up the last old data", "MemberStates", "complete.size() > 2", "true"),
                new Mutant(
                        "every follower is a partner", "Participant", "state.attempt().isPartner(node.self())", "true"),
                new Mutant("the partner links data that lack WAL", "Participant", "!hasReplayed(state)", "false"),
                new Mutant("the new log begins at index 0", "Participant", "state.index() + 1", "0"),
                new Mutant("the exchange of the files is left out", "Participant", "folder.switchToNew(state);", ""),
                new Mutant(
                        "the old data are deleted without a reason",
                        "Participant",
                        "isKept && (isWanted || hasBackup)",
                        "isKept"),
                new Mutant(
                        "the old data are deleted while a vote can need them",
                        "Participant",
                        "isKept && (isWanted || hasBackup)",
                        "isWanted || (isKept && hasBackup)"));
    }

    private static List<Mutant> inVotes() {
        return List.of(
                new Mutant(
                        "a member votes without a search for writes",
                        "Participant",
                        "log.search(state) == FirstWrite.Result.ABSENT",
                        "true"),
                new Mutant(
                        "a trimmed log counts as one without writes",
                        "Participant",
                        "log.search(state) == FirstWrite.Result.ABSENT",
                        "log.search(state) != FirstWrite.Result.FOUND"),
                new Mutant("a member runs after its vote", "MemberState", "&& vote != Vote.BACK", ""),
                new Mutant("a member acts on the state before a failed write", "UpgradeMachine", "unsaved = next;", ""),
                new Mutant(
                        "one vote too few is enough",
                        "MemberStates",
                        "count(Vote.BACK, Vote.ALONE) >= quorum()",
                        "count(Vote.BACK, Vote.ALONE) >= Math.max(1, quorum() - 1)"),
                new Mutant(
                        "a member that was forced back alone binds the others",
                        "MemberStates",
                        "&& state.vote() != Vote.ALONE",
                        ""));
    }

    private static List<Mutant> onTheWayBack() {
        return List.of(
                new Mutant(
                        "the source goes back by itself after the commit",
                        "Participant",
                        "&& !state.stage().hasReached(Stage.COMMITTED)",
                        "&& state.vote() == Vote.NONE"),
                new Mutant("a rollback leaves pg_upgrade running", "Participant", "effects.stopConversion(state);", ""),
                new Mutant(
                        "a member goes back after a change of members",
                        "MemberState",
                        "identity.lastConfigurationId() > attempt.configuration().id()",
                        "false"),
                new Mutant("the source deletes the last copy", "Participant", "return waits;", "return false;"));
    }

    private static List<Mutant> inWaits() {
        return List.of(
                new Mutant(
                        "an outvoted member stays stopped",
                        "Participant",
                        "members.isKept() ? state.voting(Vote.KEEP).because(null) : state",
                        "state"),
                new Mutant(
                        "the members wait for a lost source",
                        "Participant",
                        "now - sourceHeardNanos > SILENCE_MAX.toNanos()",
                        "false"),
                new Mutant(
                        "the members wait for a source that was forced back",
                        "Participant",
                        "!members.goesOn(source)",
                        "false"),
                new Mutant(
                        "the leader waits for a member that was forced back",
                        "Participant",
                        "members::goesOn",
                        "members.states()::containsKey"),
                new Mutant("a read replica keeps its version", "UpgradeMachine", "effects.rejoinWith(wanted);", ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void simulationFindsTheMutant(Mutant mutant, @TempDir Path folder) throws Exception {
        mutant.assertFound("io.omnisql.node.upgrade", UpgradeSimulation.class, SEEDS_MAX, folder);
    }
}
