package io.omnisql.node.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.omnisql.node.Fuzzer;
import io.omnisql.omnipaxos.Message;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any bytes of a peer are refused, or decoded to something that survives another encoding. */
@Tag("long")
public class PeerMessagesFuzzTest {
    private static final int FRAME_BYTES_MAX = 100;

    @Test
    void fuzzerFindsNothing(@TempDir Path corpus) throws IOException {
        List<byte[]> examples = new ArrayList<>();
        new RandomMessages(new Random(1))
                .oneOfEach()
                .forEach(message -> examples.add(MessageCodec.encode(message).getBytes()));
        Buffer hello = new Handshake(
                        TestNodes.identity(1), 1, Handshake.Addressee.of(TestNodes.identity(2)), Channel.URGENT)
                .encode();
        examples.add(hello.getBytes());
        Buffer frames = Buffer.buffer();
        FrameCodec.encode(FrameKind.HELLO, hello, 20).forEach(frames::appendBuffer);
        examples.add(frames.getBytes());

        Fuzzer.assertNoFinding(getClass(), corpus, examples);
    }

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Buffer bytes = Buffer.buffer(input);
        readMessage(bytes);
        readHandshake(bytes);
        assertEquals(payloads(bytes, input.length), payloads(bytes, 3));
    }

    private static void readMessage(Buffer bytes) {
        Message message;
        try {
            message = MessageCodec.decode(bytes);
        } catch (IOException refused) {
            return;
        }
        Buffer encoded = MessageCodec.encode(message);
        assertEquals(message, assertDoesNotThrow(() -> MessageCodec.decode(encoded)));
        assertTrue(encoded.length() <= MessageCodec.encodedBytesMax(message));
    }

    private static void readHandshake(Buffer bytes) {
        Handshake hello;
        try {
            hello = Handshake.decode(bytes);
        } catch (IOException refused) {
            return;
        }
        assertEquals(hello, assertDoesNotThrow(() -> Handshake.decode(hello.encode())));
    }

    /** What the receiver gets, and the error, if the bytes arrive in pieces of this size. */
    private static List<Object> payloads(Buffer bytes, int pieceBytes) {
        List<Object> received = new ArrayList<>();
        var parser = new FrameCodec.Parser(FRAME_BYTES_MAX, 2 * FRAME_BYTES_MAX, (kind, payload) -> {
            assertTrue(payload.length() <= 2 * FRAME_BYTES_MAX);
            received.add(List.of(kind, payload));
        });
        try {
            for (int at = 0; at < bytes.length(); at += pieceBytes) {
                parser.handle(bytes.slice(at, Math.min(bytes.length(), at + pieceBytes)));
            }
        } catch (UncheckedIOException refused) {
            received.add(refused.toString());
        }
        return received;
    }
}
