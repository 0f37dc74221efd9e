package io.omnisql.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.admin.LeadershipRequest;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class LeaderCommandTest {
    private static LongSupplier refusingTwice(String code) {
        var calls = new AtomicInteger();
        return () -> {
            if (calls.incrementAndGet() <= 2) {
                throw new Failure(ExitCode.FAILED, code, "The leader stays");
            }
            return 2;
        };
    }

    @Test
    void transferIsRepeatedOnlyForOpenWorkAndUntilItsDeadline() {
        long later = System.nanoTime() + Duration.ofMinutes(1).toNanos();

        assertThat(LeaderCommand.repeat(refusingTwice(LeadershipRequest.OPEN_WORK), later))
                .isEqualTo(2);
        assertThatThrownBy(() -> LeaderCommand.repeat(refusingTwice("would_lose_data"), later))
                .hasMessage("The leader stays");
        assertThatThrownBy(() -> LeaderCommand.repeat(refusingTwice(LeadershipRequest.OPEN_WORK), System.nanoTime()))
                .hasMessage("The leader stays");
    }
}
