package io.omnisql.operator.plan.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.NextStep;
import io.omnisql.operator.plan.members.FenceView;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.ClusterViews;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.NodeReadiness.Engine;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.status.StatusPlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The upgrade from the old engine. The leader is in pod 0, and the newest template has the revision r1. */
class MigrationPlanTest {
    private static final long LOG_END = 5;

    private final Map<String, NodeReadiness> nodes = new HashMap<>();
    private ClusterView view = ClusterViews.healthy(3, 3);
    private PreparedTransactions prepared = new PreparedTransactions.None();

    private void oldCluster(int voters) {
        view = ClusterViews.healthy(voters, voters);
        IntStream.range(0, voters).forEach(ordinal -> old(ordinal, LOG_END, false));
    }

    /** Three voters, of which the last has been replaced. */
    private void oldClusterWithOneNewNode() {
        oldCluster(3);
        waiting(2);
    }

    private void old(int ordinal, long applied, boolean draining) {
        var member = ClusterViews.member(ordinal);
        var configuration = view.voters().orElseThrow().configuration();
        var answer = new MemberAnswer(
                "uid",
                member.memberId(),
                member.incarnation(),
                MemberAnswer.State.VOTING,
                member.address(),
                configuration,
                100L,
                LOG_END,
                LOG_END,
                applied,
                applied > 0,
                true,
                true,
                "1",
                draining);
        put(ordinal, "r0", answer, new NodeReadiness(Engine.OLD, null, true, null, null));
    }

    private void waiting(int ordinal) {
        put(
                ordinal,
                "r1",
                null,
                new NodeReadiness(Engine.MIGRATING, "Upgrade: waiting for the other nodes", false, null, null));
    }

    private void put(int ordinal, String revision, @Nullable MemberAnswer answer, NodeReadiness readiness) {
        boolean ready = answer != null && !answer.draining();
        var pod = new PodView(
                ordinal, "db-" + ordinal, "pod-" + ordinal, revision, ready, false, true, ClusterViews.NOW, answer);
        view = ClusterViews.change(view, ordinal, before -> pod);
        nodes.put(pod.uid(), readiness);
    }

    private void unready(int ordinal, boolean terminating, Instant since) {
        var old = view.pod(ordinal).orElseThrow();
        var pod = new PodView(
                ordinal, old.name(), old.uid(), old.revision(), false, terminating, true, since, old.answer());
        view = ClusterViews.change(view, ordinal, before -> pod);
    }

    private Action next() {
        return NextStep.of(view, FenceView.NONE, new MigrationView(nodes, prepared));
    }

    private String step() {
        return switch (next()) {
            case Action.Drain drain ->
                (drain.drain() ? "drain " : "undrain ") + drain.pod().ordinal();
            case Action.DeletePod delete -> "delete " + delete.pod().ordinal();
            case Action other -> other.why();
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | drain 0, delete 0
            3 | delete 2, drain 1, drain 0, delete 1, delete 0
            5 | delete 4, drain 1, drain 2, drain 3, drain 0, delete 1, delete 2, delete 3, delete 0
            """)
    void oneFollowerTriesTheImageAndTheLeaderStopsLast(int voters, String expected) {
        oldCluster(voters);
        List<String> steps = new ArrayList<>();

        while (!(next() instanceof Action.Await) && steps.size() < 20) {
            steps.add(step());
            switch (next()) {
                case Action.Drain drain -> old(drain.pod().ordinal(), LOG_END, true);
                case Action.DeletePod delete -> waiting(delete.pod().ordinal());
                case Action other -> throw new AssertionError(other);
            }
        }

        assertThat(String.join(", ", steps)).isEqualTo(expected);
        assertThat(step()).isEqualTo("db-0: Upgrade: waiting for the other nodes");
    }

    @Test
    void anotherTemplateWithTheOldEngineIsRolledOutAsUsual() {
        oldCluster(3);
        put(2, "r1", view.pod(2).orElseThrow().answer(), new NodeReadiness(Engine.OLD, null, true, null, null));

        assertThat(step()).isEqualTo("delete 1");
    }

    @Test
    void oldNodesServeWhileTheNewImageDoesNotStart() {
        oldCluster(3);
        put(2, "r1", null, NodeReadiness.UNKNOWN);

        assertThat(step()).contains("is not healthy yet");
    }

    @Test
    void clientsAreServedUntilTheLeaderHasCaughtUp() {
        oldClusterWithOneNewNode();
        old(0, 0, false);

        assertThat(step()).contains("db-0 has applied its log");
    }

    @Test
    void onlyTheLeaderMustHaveAppliedEverything() {
        oldClusterWithOneNewNode();
        old(0, LOG_END - 1, true);
        old(1, 1, true);
        assertThat(step()).contains("db-0 has applied its log");

        old(0, LOG_END, true);
        assertThat(step()).isEqualTo("delete 1");
    }

    @Test
    void lastNodeAppliesWhatWasDecidedWhileTheOthersStopped() {
        oldClusterWithOneNewNode();
        old(0, LOG_END - 1, true);
        unready(1, true, ClusterViews.NOW);
        assertThat(step()).contains("db-1 has stopped");

        waiting(1);
        assertThat(step()).contains("db-0 has applied its log");
    }

    @Test
    void clientsComeBackToEndTheirPreparedTransactions() {
        oldClusterWithOneNewNode();
        old(1, LOG_END, true);
        prepared = new PreparedTransactions.Open(1);
        assertThat(step()).isEqualTo("undrain 1");

        old(1, LOG_END, false);
        assertThat(step()).contains("COMMIT PREPARED");

        prepared = new PreparedTransactions.Unknown("no answer");
        assertThat(step()).contains("cannot read pg_prepared_xacts over HTTP: no answer");
    }

    @Test
    void oldNodeGetsTimeToStartAfterAPowerFailure() {
        oldClusterWithOneNewNode();
        put(0, "r0", null, NodeReadiness.UNKNOWN);
        assertThat(step()).contains("must have a leader");

        unready(0, false, Instant.EPOCH);
        assertThat(step()).isEqualTo("delete 0");
    }

    @Test
    void singleOldNodeThatStaysUnreadyIsRepairedWithoutPreparation() {
        oldCluster(1);
        prepared = new PreparedTransactions.Unknown("no answer");
        unready(0, false, Instant.EPOCH);

        assertThat(step()).isEqualTo("delete 0");
    }

    @Test
    void refusalIsInTheStatusAndTheOldTemplateUndoesIt() {
        // given
        var refusal = new NodeReadiness(
                Engine.REFUSED, "Upgrade refused: no node has applied everything.", false, null, null);
        IntStream.range(0, 3).forEach(ordinal -> put(ordinal, "r1", null, refusal));

        // when
        var refused = status();

        // then
        assertThat(refused.phase()).isEqualTo(MigrationStatus.REFUSED);
        assertThat(refused.conditionsOrNone())
                .filteredOn(condition -> condition.type().equals(Condition.MIGRATED))
                .singleElement()
                .satisfies(condition -> assertThat(condition.message())
                        .contains(Objects.requireNonNull(refusal.problem()), "To go back"));

        // when
        put(1, "r2", null, refusal);

        // then
        assertThat(step()).isEqualTo("delete 1");
    }

    private OmniSqlClusterStatus status() {
        var connection = new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app");
        var context = new StatusContext(1, "", connection, OmniSqlClusterStatus.empty(), ClusterViews.NOW);
        return MigrationStatus.in(
                StatusPlan.of(view, next(), context), view, new MigrationView(nodes, prepared), context);
    }
}
