package io.omnisql.cli.machine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.cli.system.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class InvitationTest {
    @Test
    void portWithoutTlsPointsToThePrintedAddress() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.ofPlatform().daemon().start(() -> answerInPlainText(server));
            var invitation =
                    Invitation.parse("127.0.0.1:" + server.getLocalPort(), "a".repeat(64) + "." + "b".repeat(32));

            assertThatThrownBy(() -> invitation.client("secret").membership())
                    .hasMessageContaining("printed with the token")
                    .hasMessageNotContaining("--ca-file")
                    .isInstanceOfSatisfying(
                            Failure.class, failure -> assertThat(failure.code()).isEqualTo("unreachable"));
        }
    }

    private static void answerInPlainText(ServerSocket server) {
        try (Socket client = server.accept()) {
            client.getOutputStream().write("This is another protocol".getBytes(US_ASCII));
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException expected) {
            // The client may reset the connection.
        }
    }
}
