package io.omnisql.node.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.omnisql.base.health.Warning;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeWarningsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final NodeWarnings warnings = new NodeWarnings(registry);

    @Test
    void gaugeCountsEachKindUntilItsSourceIsClosed() throws Exception {
        AutoCloseable first = warnings.add("first", () -> List.of(new Warning("a", "one"), new Warning("b", "two")));
        warnings.add("second", () -> List.of(new Warning("a", "three")));

        warnings.publish();
        assertThat(List.of(gauge("a"), gauge("b"))).containsExactly(2.0, 1.0);

        first.close();
        assertThat(List.of(gauge("a"), gauge("b"))).containsExactly(1.0, 0.0);
        assertThat(warnings.current()).containsExactly(new Warning("a", "three"));
    }

    @Test
    void sourceWithManyLongWarningsDoesNotHideAnother() {
        warnings.add(
                "first",
                () -> IntStream.range(0, 500)
                        .mapToObj(number -> new Warning("a", number + "x".repeat(5000)))
                        .toList());
        warnings.add("second", () -> List.of(new Warning("b", "short")));

        assertThat(warnings.current())
                .hasSize(51)
                .endsWith(new Warning("b", "short"))
                .allMatch(warning -> warning.message().length() < 1100);
    }

    private double gauge(String kind) {
        return registry.get("omnisql.warnings").tag("kind", kind).gauge().value();
    }
}
