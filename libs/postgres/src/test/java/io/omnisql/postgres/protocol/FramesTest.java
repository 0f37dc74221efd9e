package io.omnisql.postgres.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FramesTest {
    private static final int WHOLE_BYTES_MAX = 2_000;

    static LongStream seeds() {
        return LongStream.range(0, 30);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyByteComesOnceHoweverTheStreamIsCut(long seed) {
        var random = new Random(seed);
        List<Buffer> messages = new ArrayList<>();
        Buffer stream = Buffer.buffer();
        for (int i = 0; i < 50; i++) {
            byte[] body = new byte[random.nextInt(random.nextBoolean() ? 10 : 3 * WHOLE_BYTES_MAX)];
            random.nextBytes(body);
            messages.add(Messages.message((char) ('A' + i), Buffer.buffer(body)));
            stream.appendBuffer(messages.getLast());
        }
        var frames = new Frames();
        var passed = new Outbox();
        List<List<Buffer>> pieces = new ArrayList<>();

        for (int at = 0; at < stream.length(); ) {
            int end = Math.min(stream.length(), at + 1 + random.nextInt(random.nextBoolean() ? 4 : 5_000));
            frames.add(stream.getBuffer(at, end));
            at = end;
            while (frames.next(WHOLE_BYTES_MAX)) {
                if (frames.isFirst()) {
                    pieces.add(new ArrayList<>());
                }
                assertThat(frames.type()).isEqualTo((char) ('A' + pieces.size() - 1));
                pieces.getLast().add(frames.bytes());
                frames.passTo(passed);
            }
        }

        // The pieces are read only now, because they must stay valid.
        assertThat(passed.take()).isEqualTo(stream);
        for (int i = 0; i < messages.size(); i++) {
            int size = messages.get(i).length();
            assertThat(pieces.get(i).stream().reduce(Buffer.buffer(), Buffer::appendBuffer))
                    .isEqualTo(messages.get(i));
            assertThat(pieces.get(i).getFirst().length())
                    .isGreaterThanOrEqualTo(size <= WHOLE_BYTES_MAX ? size : Frames.HEAD_BYTES);
        }
    }

    @Test
    void largeMessageIsNotKept() {
        Frames frames = Frames.of(Buffer.buffer("D").appendInt(1 << 29).appendBytes(new byte[Frames.HEAD_BYTES]));

        assertThat(frames.next()).isTrue();
        assertThat(frames.isLast()).isFalse();
        assertThat(frames.unread()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 3, Integer.MAX_VALUE})
    void impossibleLengthIsRefused(int length) {
        Frames frames = Frames.of(Buffer.buffer("Q").appendInt(length));

        assertThatThrownBy(frames::next).isInstanceOf(ProtocolViolation.class);
    }

    @Test
    void adjacentMessagesArePassedOnWithoutACopy() {
        Buffer received = FrontendMessage.query("a").appendBuffer(FrontendMessage.query("b"));
        Frames frames = Frames.of(received);
        var out = new Outbox();
        while (frames.next()) {
            frames.passTo(out);
        }
        Buffer passed = out.take();

        received.setByte(0, (byte) 'X');

        assertThat(passed).isEqualTo(received);
    }
}
