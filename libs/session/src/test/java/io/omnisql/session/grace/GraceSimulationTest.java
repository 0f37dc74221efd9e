package io.omnisql.session.grace;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.Mutant;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GraceSimulationTest {
    private static final int SEEDS = 200;

    @Test
    void nobodyGoesOnAfterAnotherHadItsLockOrAfterAGap() {
        int continued = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            var simulation = new GraceSimulation(seed);
            simulation.run();
            continued += simulation.continued;
        }
        assertThat(continued).isGreaterThan(SEEDS);
    }

    @Test
    void claimsThatMakeProgressProlongThePeriodUpToItsBound() {
        var grace = new Grace(new FormerTerm(1, 0, 0, Map.of()), GraceSimulation.SILENCE, 0);
        for (long now = 0; now < Grace.LENGTH_MAX.toNanos(); now += GraceSimulation.SILENCE.toNanos() / 2) {
            assertThat(grace.proceed(now)).isTrue();
        }
        assertThat(grace.proceed(Grace.LENGTH_MAX.toNanos())).isFalse();
    }

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant("a claim skips a term", "FormerTerm", "claim.term() == id", "true"),
                new Mutant("a dropped backend counts", "FormerTerm", "drops.getOrDefault(claim.processId(), 0L)", "0"),
                new Mutant(
                        "a listener goes on after an unheard commit",
                        "FormerTerm",
                        "Math.max(seenFrom, commitIndex)",
                        "seenFrom"),
                new Mutant("a node vouches for what it has not seen", "TermHistory", "seenFrom = index;", ""),
                new Mutant(
                        "a node vouches for what it has forgotten",
                        "TermHistory",
                        "seenFrom = Math.max(seenFrom, drops.pollFirstEntry().getValue());",
                        "drops.pollFirstEntry();"),
                new Mutant("a claim may end after the period", "Grace", "return !isOver;", "return true;"));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void simulationFindsTheMutant(Mutant mutant, @TempDir Path folder) throws Exception {
        mutant.assertFound("io.omnisql.session.grace", GraceSimulation.class, 10 * SEEDS, folder);
    }
}
