package io.omnisql.node.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.SharedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The peer port carries sessions of the primary, so it must not answer a caller that lacks the cluster's secret. */
@Tag("long")
class PeerPortIT {
    private static final int PROTOCOL_3 = 3 << 16;
    private static final int FRAME_KINDS_MAX = 16;
    private static final int CHALLENGE = 9;

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static byte[] startupMessage() {
        byte[] parameters = ("user\0" + Names.SUPERUSER + "\0\0").getBytes(US_ASCII);
        return ByteBuffer.allocate(8 + parameters.length)
                .putInt(8 + parameters.length)
                .putInt(PROTOCOL_3)
                .put(parameters)
                .array();
    }

    private static byte[] answerTo(byte[] request) throws IOException {
        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), CLUSTER.leader().peerPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request);
            return socket.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            return new byte[0];
        }
    }

    @Test
    void postgresClientGetsNoAnswer() throws IOException {
        byte[] startup = startupMessage();

        // The node reads the length as that of a frame, so it waits for a few more bytes.
        assertThat(answerTo(ByteBuffer.allocate(2 * startup.length).put(startup).array()))
                .isEmpty();
    }

    @Test
    void frameBeforeTheAuthenticationGetsNoAnswer() throws IOException {
        byte[] payload = startupMessage();
        for (int kind = 0; kind < FRAME_KINDS_MAX; kind++) {
            if (kind != CHALLENGE) { // A challenge begins the authentication.
                byte[] frame = ByteBuffer.allocate(5 + payload.length)
                        .putInt(payload.length)
                        .put((byte) kind)
                        .put(payload)
                        .array();

                assertThat(answerTo(frame)).as("frame of kind %d", kind).isEmpty();
            }
        }
        assertThat(CLUSTER.leader().isReady()).isTrue();
    }
}
