package io.omnisql.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBodiesTest {
    private static final int BODY_MAX = 1 << 20;

    private final RequestBodies bodies = new RequestBodies(3 * BODY_MAX / 2, BODY_MAX, Duration.ofMinutes(1));

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 65_535, 65_536, 65_537, 131_072, BODY_MAX - 1, BODY_MAX})
    void readsBodiesWithAndWithoutALength(int length) throws RequestRefused {
        byte[] sent = bytes(length);
        try (RequestBodies.Body body = bodies.open()) {
            assertThat(body.read(new ByteArrayInputStream(sent), OptionalLong.of(length)))
                    .isEqualTo(sent);
            assertThat(bodies.heldBytes()).isEqualTo(length);
        }
        try (RequestBodies.Body body = bodies.open()) {
            assertThat(body.read(new ByteArrayInputStream(sent), OptionalLong.empty()))
                    .isEqualTo(sent);
        }
        assertThat(bodies.heldBytes()).isZero();
    }

    @Test
    void refusesABodyThatIsTooLarge() {
        for (OptionalLong announced : new OptionalLong[] {OptionalLong.empty(), OptionalLong.of(BODY_MAX + 1)}) {
            try (RequestBodies.Body body = bodies.open()) {
                assertThatThrownBy(() -> body.read(new ByteArrayInputStream(bytes(BODY_MAX + 1)), announced))
                        .hasMessageContaining("more than " + BODY_MAX + " bytes");
            }
        }
        assertThat(bodies.heldBytes()).isZero();
    }

    @Test
    void totalSizeOfBodiesIsLimited() throws RequestRefused {
        try (RequestBodies.Body first = bodies.open();
                RequestBodies.Body second = bodies.open()) {
            byte[] _ = first.read(new ByteArrayInputStream(bytes(BODY_MAX)), OptionalLong.of(BODY_MAX));

            assertThatThrownBy(() -> second.read(InputStream.nullInputStream(), OptionalLong.of(BODY_MAX)))
                    .isInstanceOfSatisfying(
                            RequestRefused.class,
                            refused -> assertThat(refused.error().sqlState()).isEqualTo("53200"));
        }
        try (RequestBodies.Body third = bodies.open()) {
            assertThat(third.read(new ByteArrayInputStream(bytes(BODY_MAX)), OptionalLong.of(BODY_MAX)))
                    .hasSize(BODY_MAX);
        }
    }

    @Test
    void endlessBodyIsRefused() throws IOException {
        var impatient = new RequestBodies(BODY_MAX, BODY_MAX, Duration.ZERO);
        try (RequestBodies.Body body = impatient.open();
                InputStream slow = new ByteArrayInputStream(bytes(100))) {
            assertThatThrownBy(() -> body.read(slow, OptionalLong.empty())).hasMessageContaining("in time");
        }
    }
}
