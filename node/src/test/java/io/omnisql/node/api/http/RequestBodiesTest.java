package io.omnisql.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.session.memory.MemoryBudget;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBodiesTest {
    private static final int BODY_MAX = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(8L * BODY_MAX);
    private final RequestBodies bodies = new RequestBodies(budget, BODY_MAX, Duration.ofMinutes(1));

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static RequestBodies.Chunks chunks(byte[] body) {
        var rest = new ByteArrayInputStream(body);
        return () -> rest.available() == 0 ? null : Buffer.buffer(rest.readNBytes(8_192));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 65_535, 65_536, 65_537, 131_072, BODY_MAX - 1, BODY_MAX})
    void readsBodiesWithAndWithoutALength(int length) throws RequestRefused {
        byte[] sent = bytes(length);
        try (RequestBodies.Body body = bodies.open()) {
            assertThat(body.read(chunks(sent), (long) length)).isEqualTo(sent);
            assertThat(budget.used()).isEqualTo((long) RequestBodies.COPIES * length);
        }
        try (RequestBodies.Body body = bodies.open()) {
            assertThat(body.read(chunks(sent), null)).isEqualTo(sent);
        }
        assertThat(budget.used()).isZero();
    }

    @Test
    void refusesABodyThatIsTooLarge() {
        for (Long announced : Arrays.asList(null, BODY_MAX + 1L)) {
            try (RequestBodies.Body body = bodies.open()) {
                assertThatThrownBy(() -> body.read(chunks(bytes(BODY_MAX + 1)), announced))
                        .hasMessageContaining("more than " + BODY_MAX + " bytes");
            }
        }
        assertThat(budget.used()).isZero();
    }

    @Test
    void totalSizeOfBodiesIsLimited() throws RequestRefused {
        try (RequestBodies.Body first = bodies.open();
                RequestBodies.Body second = bodies.open()) {
            byte[] _ = first.read(chunks(bytes(BODY_MAX)), (long) BODY_MAX);

            assertThatThrownBy(() -> second.read(chunks(bytes(BODY_MAX)), (long) BODY_MAX))
                    .isInstanceOfSatisfying(
                            RequestRefused.class,
                            refused -> assertThat(refused.error().sqlState()).isEqualTo("53200"));
        }
        try (RequestBodies.Body third = bodies.open()) {
            assertThat(third.read(chunks(bytes(BODY_MAX)), (long) BODY_MAX)).hasSize(BODY_MAX);
        }
    }

    @Test
    void bodyThatNeverFitsTheBudgetInvitesNoRetry() {
        try (RequestBodies.Body body = new RequestBodies(budget, 4 * BODY_MAX, Duration.ofMinutes(1)).open()) {
            assertThatThrownBy(() -> body.read(chunks(bytes(4 * BODY_MAX)), 4L * BODY_MAX))
                    .isInstanceOfSatisfying(
                            RequestRefused.class,
                            refused -> assertThat(refused.error().sqlState()).isEqualTo("54000"));
        }
    }

    @Test
    void endlessBodyIsRefused() {
        var impatient = new RequestBodies(budget, BODY_MAX, Duration.ZERO);
        try (RequestBodies.Body body = impatient.open()) {
            assertThatThrownBy(() -> body.read(chunks(bytes(100)), null)).hasMessageContaining("in time");
        }
    }
}
