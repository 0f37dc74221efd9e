package io.omnisql.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.ForceNewCluster;
import io.omnisql.operator.api.RecoveryStatus.Phase;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Wanted;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The operator reaches any valid spec from any other. {@code -Dseed=N} replays one run. */
@Tag("long")
class ConvergenceTest {
    private static final int STEPS_MAX = 3_000;

    static LongStream seeds() {
        Long one = Long.getLong("seed");
        long base = Long.parseUnsignedLong(System.getProperty("seed.base", "0"), 16);
        return one == null
                ? LongStream.range(0, Long.getLong("seeds", 100)).map(number -> base + number)
                : LongStream.of(one);
    }

    private static Wanted anyWanted(Random random, long storageBytes) {
        return new Wanted(
                1 + 2 * random.nextInt(5),
                false,
                random.nextInt(6) == 0,
                random.nextInt(4) == 0,
                true,
                SimulatedKubernetes.minutes(10),
                SimulatedKubernetes.minutes(10),
                storageBytes);
    }

    private static Wanted awake(Wanted wanted) {
        return new Wanted(
                wanted.replicas(),
                false,
                false,
                wanted.keepClaims(),
                wanted.autoReplace(),
                wanted.replaceAfter(),
                wanted.progressDeadline(),
                wanted.storageBytes());
    }

    /** Sometimes repeats or omits an action, because a restarted operator does not know its last action. */
    private static void run(SimulatedKubernetes kubernetes, Random random, int steps) {
        for (int step = 0; step < steps; step++) {
            var view = kubernetes.view();
            var action = NextStep.of(view);
            int times = random.nextInt(8) == 0 ? random.nextInt(3) : 1;
            if (times > 0 && random.nextInt(8) > 0) {
                kubernetes.remember(view);
            }
            for (int time = 0; time < times; time++) {
                kubernetes.execute(action);
            }
            kubernetes.readers.elapse(view);
            kubernetes.elapse();
        }
    }

    private static void converge(SimulatedKubernetes kubernetes, Random random, Wanted last) {
        int idle = 0;
        for (int step = 0; step < STEPS_MAX && idle < 20; step++) {
            boolean all = kubernetes.readers.pods() == kubernetes.readers.wanted();
            idle = all && NextStep.of(kubernetes.view()) instanceof Action.Idle ? idle + 1 : 0;
            run(kubernetes, random, 1);
        }
        var voters = kubernetes
                .view()
                .voters()
                .orElseThrow(() -> new AssertionError("not bootstrapped: " + kubernetes.history()));
        assertThat(NextStep.of(kubernetes.view()))
                .as("%s", kubernetes.history())
                .isEqualTo(new Action.Idle("the cluster matches the spec"));
        assertThat(voters.count()).isEqualTo(last.replicas());
        assertThat(voters.allHealthy()).isTrue();
        assertThat(kubernetes.view().pods()).hasSize(last.replicas()).noneMatch(kubernetes.view()::isOutdated);
        assertThat(Objects.requireNonNull(kubernetes.view().podSet()).claimBytes())
                .isEqualTo(last.storageBytes());
        assertThat(kubernetes.readers.pods()).isEqualTo(kubernetes.readers.wanted());
        assertThat(kubernetes.readers.volumes()).isEqualTo(kubernetes.readers.wanted());
        assertThat(kubernetes.readers.exist()).isEqualTo(kubernetes.readers.wanted() > 0);
        if (!last.keepClaims()) {
            assertThat(kubernetes.volumes()).isEqualTo(last.replicas());
        }
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void convergesThroughAnySpecsWithOneDisruptionAtATime(long seed) {
        // given
        var random = new Random(seed);
        long bytes = 1;
        var wanted = anyWanted(random, bytes);
        var kubernetes = new SimulatedKubernetes(seed, wanted);

        // when
        for (int change = 0; change < 6; change++) {
            run(kubernetes, random, random.nextInt(60));
            bytes += random.nextInt(3) == 0 ? 1 : 0;
            wanted = anyWanted(random, bytes);
            kubernetes.readers.want(random.nextInt(4));
            if (random.nextInt(5) == 0) {
                kubernetes.breakTemplate();
            } else {
                kubernetes.want(wanted, random.nextBoolean());
            }
        }
        var last = awake(wanted);
        kubernetes.want(last, true);

        // then
        converge(kubernetes, random, last);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void replacesLostDisksOneAtATime(long seed) {
        // given
        var random = new Random(seed);
        var wanted = awake(anyWanted(random, 1));
        var three = new Wanted(
                Math.max(3, wanted.replicas()),
                false,
                false,
                false,
                true,
                wanted.replaceAfter(),
                wanted.progressDeadline(),
                1);
        var kubernetes = new SimulatedKubernetes(seed, three);
        converge(kubernetes, random, three);

        for (int loss = 0; loss < 3; loss++) {
            // when
            kubernetes.loseDisk(random.nextInt(three.replicas()));

            // then
            converge(kubernetes, random, three);
        }
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void lostQuorumIsReplacedOnceAndOnlyByOrder(long seed) {
        // given
        var random = new Random(seed);
        var wanted = manyVoters(random);
        var kubernetes = new SimulatedKubernetes(seed, wanted);
        converge(kubernetes, random, wanted);
        var left = kubernetes.loseQuorum();
        run(kubernetes, random, 50);
        assertThat(kubernetes.recoveries()).isZero();

        // when
        var order = new ForceNewCluster(
                kubernetes.clusterUid(), random.nextBoolean() ? null : kubernetes.mostAdvanced(left));
        kubernetes.order(order);
        for (int step = 0; step < STEPS_MAX && kubernetes.recoveries() == 0; step++) {
            run(kubernetes, random, 1);
        }
        var last = awake(anyWanted(random, 1));
        kubernetes.want(last, random.nextBoolean());
        run(kubernetes, random, random.nextInt(100));
        kubernetes.reviveMachines();

        // then
        converge(kubernetes, random, last);
        run(kubernetes, random, 100);
        assertThat(kubernetes.recoveries()).isEqualTo(1);
        assertThat(kubernetes.configuration()).isNotNull();
        assertThat(kubernetes.recovery().record())
                .isNotNull()
                .satisfies(record -> assertThat(record.phase()).isEqualTo(Phase.CarriedOut));
        assertThat(last.keepClaims() || kubernetes.allDisksAreOfThisCluster()).isTrue();
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void orderGivenBeforeTheQuorumWasLostIsNeverExecuted(long seed) {
        // given
        var random = new Random(seed);
        var wanted = manyVoters(random);
        var kubernetes = new SimulatedKubernetes(seed, wanted);
        converge(kubernetes, random, wanted);

        // when
        kubernetes.order(new ForceNewCluster(kubernetes.clusterUid(), null));
        run(kubernetes, random, 20);
        kubernetes.loseQuorum();
        run(kubernetes, random, 200);

        // then
        assertThat(kubernetes.recoveries()).isZero();
    }

    private static Wanted manyVoters(Random random) {
        var any = awake(anyWanted(random, 1));
        return new Wanted(
                Math.max(3, any.replicas()),
                false,
                false,
                any.keepClaims(),
                true,
                any.replaceAfter(),
                any.progressDeadline(),
                1);
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void brokenTemplateStopsOnlyOnePodUntilItIsCorrected(long seed) {
        // given
        var random = new Random(seed);
        int voters = 1 + 2 * random.nextInt(3);
        var wanted = new Wanted(
                voters, false, false, false, true, SimulatedKubernetes.minutes(10), SimulatedKubernetes.minutes(10), 1);
        var kubernetes = new SimulatedKubernetes(seed, wanted);
        converge(kubernetes, random, wanted);

        // when
        kubernetes.breakTemplate();
        run(kubernetes, random, 300);

        // then
        assertThat(kubernetes.view().voters().orElseThrow().healthy()).hasSize(voters - 1);
        kubernetes.want(wanted, true);
        converge(kubernetes, random, wanted);
    }
}
