package io.omnisql.operator.reconcile.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.client.Json;
import io.omnisql.operator.plan.status.Obstacle;
import io.omnisql.operator.reconcile.admin.ReadinessAnswers;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Diagnoses from the pod status that a kubelet and a scheduler write. */
class PodDiagnosisTest {
    private static final Instant CREATED = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant LATER = CREATED.plusSeconds(60);

    private static Pod pod(String status) {
        return Serialization.unmarshal("""
                apiVersion: v1
                kind: Pod
                metadata: {name: db-0, creationTimestamp: '2026-01-01T00:00:00Z'}
                status: %s
                """.formatted(status), Pod.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {state: {waiting: {reason: ErrImagePull, message: rpc error}}}                            | ImageNotPulled | db-0: the image omnisql/node:9 cannot be pulled. Correct its name in spec.images
            {state: {waiting: {reason: ImagePullBackOff, message: Back-off}}}                         | ImageNotPulled | db-0: the image omnisql/node:9 cannot be pulled. Correct its name in spec.images
            {state: {waiting: {reason: CreateContainerConfigError, message: secret "x" not found}}}   | ContainerNotCreated | the container node: secret "x" not found
            {state: {running: {}}, lastState: {terminated: {reason: OOMKilled, exitCode: 137}}}       | OutOfMemory    | Raise spec.resources.node.memory
            {restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {reason: Error, exitCode: 78}}} | ContainerEnds | refuses its settings or the format of its data. Its log has the cause: kubectl logs db-0 -c node --previous
            {restartCount: 3, state: {running: {}}, lastState: {terminated: {reason: Error, exitCode: 1}}} | ContainerEnds | ends repeatedly with exit code 1
            """)
    void reportsWhyAContainerDoesNotRun(String state, Obstacle.Reason reason, String message) {
        var pod = pod("{containerStatuses: [{name: node, image: 'omnisql/node:9', %s]}"
                .formatted(state.strip().substring(1)));

        assertThat(PodDiagnosis.of(pod, LATER)).hasValueSatisfying(obstacle -> {
            assertThat(obstacle.reason()).isEqualTo(reason);
            assertThat(obstacle.message()).contains(message);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "state, 0, 60, false",
        "state, 0, 140, true",
        "state, 90, 400, false",
        "state, 90, 450, true",
        "lastState, 0, 900, false"
    })
    void endedNodeMissesItsRestartOnlyAfterTheBackOff(String field, int restarts, int seconds, boolean isMissed) {
        var pod = pod("""
                {containerStatuses: [{name: node, restartCount: %d, %s: {terminated: {exitCode: 1, finishedAt: '%s'}}}]}
                """.formatted(restarts, field, CREATED));

        assertThat(PodDiagnosis.missesRestart(pod, CREATED.plusSeconds(seconds)))
                .isEqualTo(isMissed);
    }

    @Test
    void reportsAnUnschedulablePodAfterADelay() {
        var pod = pod("""
                {conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable,
                  message: '0/3 nodes are available: 3 Insufficient memory. preemption: 0/3 nodes are available: 3 No victims.'}]}
                """);

        assertThat(PodDiagnosis.of(pod, CREATED.plusSeconds(5))).isEmpty();
        assertThat(PodDiagnosis.of(pod, LATER))
                .hasValueSatisfying(
                        obstacle -> assertThat(obstacle.message())
                                .isEqualTo(
                                        "db-0: no machine can run the pod: 0/3 nodes are available: 3 Insufficient memory. Add machines or memory, or change spec.resources or spec.scheduling"));
    }

    @Test
    void reportsTheProblemThatTheNodeNames() {
        var pod = pod("{conditions: [{type: Ready, status: 'False', lastTransitionTime: '2026-01-01T00:00:00Z'}]}");
        var node = ReadinessAnswers.of(Readiness.of(Json.parse("""
                {"checks": [{"name": "Graceful Shutdown"},
                  {"name": "node", "data": {"activity": "stopped", "problem": "PostgreSQL lacks the library postgis-3"}}]}""").orElseThrow()));

        assertThat(PodDiagnosis.running(pod, node, CREATED.plusSeconds(5))).isEmpty();
        assertThat(PodDiagnosis.running(pod, node, LATER).map(Obstacle::message))
                .contains("db-0: PostgreSQL lacks the library postgis-3");
    }

    @Test
    void healthyStartIsNotReported() {
        var retried =
                pod("{conditions: [{type: PodScheduled, status: 'False', reason: SchedulerError, message: error}]}");
        var creating = pod("{containerStatuses: [{name: node, state: {waiting: {reason: PodInitializing}}}]}");
        var running = pod("""
                {containerStatuses: [{name: node, restartCount: 1, state: {running: {}}, lastState: {terminated: {exitCode: 143}}}],
                 conditions: [{type: Ready, status: 'False', lastTransitionTime: '2026-01-01T00:00:00Z'}]}
                """);

        assertThat(PodDiagnosis.of(retried, LATER)).isEmpty();
        assertThat(PodDiagnosis.of(creating, CREATED.plusSeconds(5))).isEmpty();
        assertThat(PodDiagnosis.of(running, LATER)).isEmpty();
        assertThat(PodDiagnosis.silent(running, LATER)).isEmpty();
        assertThat(PodDiagnosis.silent(running, CREATED.plusSeconds(300)))
                .hasValueSatisfying(
                        obstacle -> assertThat(obstacle.message()).contains("kubectl logs db-0 -c postgres"));
    }

    @Test
    void killAtTheMemoryLimitIsReportedForAnHourAfterTheRecovery() {
        var pod = pod("""
                {conditions: [{type: Ready, status: 'True'}], initContainerStatuses: [{name: postgres, state: {running: {}},
                  lastState: {terminated: {reason: OOMKilled, exitCode: 137, finishedAt: '2026-01-01T00:00:00Z'}}}]}
                """);

        assertThat(PodDiagnosis.memoryKill(pod, LATER).orElseThrow().message())
                .contains("Raise spec.resources.postgres.memory");
        assertThat(PodDiagnosis.memoryKill(pod, LATER.plusSeconds(3600))).isEmpty();
    }
}
