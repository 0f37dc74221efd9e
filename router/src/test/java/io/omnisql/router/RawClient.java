package io.omnisql.router;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.router.wire.Channel;
import io.omnisql.testkit.TestCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** A session of the first role that sends any messages. */
final class RawClient implements AutoCloseable {
    private final Channel channel;
    private final CancelKey cancelKey;

    RawClient(int port) throws Exception {
        channel = Channel.overTcp(SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        channel.setTimeout(TestCluster.TIMEOUT);
        send(new StartupMessage(StartupPacket.VERSION, Map.of("user", TestCluster.ROLE, "database", "omnisql"))
                .encode());
        var _ = readUntil('R');
        String first = "n=,r=nonce";
        send(Messages.message(
                'p',
                Buffer.buffer("SCRAM-SHA-256\0").appendInt(first.length() + 3).appendString("n,," + first)));
        var _ = readUntil('R');
        String challenge = Messages.text(channel.message(), Frames.HEADER_BYTES + Integer.BYTES);
        String[] parts = challenge.split(",.=", -1);
        ScramMechanism sha256 = ScramMechanism.SCRAM_SHA_256;
        byte[] key = ScramFunctions.clientKey(
                sha256,
                ScramFunctions.saltedPassword(
                        sha256,
                        StringPreparation.NO_PREPARATION,
                        TestCluster.PASSWORD.toCharArray(),
                        Base64.getDecoder().decode(parts[1]),
                        Integer.parseInt(parts[2])));
        String last = "c=biws," + parts[0];
        byte[] signature = ScramFunctions.clientSignature(
                sha256, ScramFunctions.storedKey(sha256, key), first + "," + challenge + "," + last);
        send(Messages.message(
                'p',
                Buffer.buffer(last + ",p="
                        + Base64.getEncoder().encodeToString(ScramFunctions.clientProof(key, signature)))));
        var _ = readUntil('K');
        cancelKey = CancelKey.at(channel.message(), Frames.HEADER_BYTES);
        var _ = readUntil('Z');
    }

    /** Sends the session's cancel request to this port, and waits until the router closes that connection. */
    void cancelAt(int port) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TestCluster.TIMEOUT.toMillis());
            socket.getOutputStream().write(cancelKey.request().getBytes());
            var _ = socket.getInputStream().readAllBytes();
        }
    }

    void send(Buffer... messages) throws IOException {
        for (Buffer message : messages) {
            channel.write(message);
        }
        channel.flush();
    }

    /** The types of the messages up to one of this type. */
    String readUntil(char last) throws IOException {
        var types = new StringBuilder();
        while (types.isEmpty() || types.charAt(types.length() - 1) != last) {
            types.append(channel.next());
        }
        return types.toString();
    }

    /** The messages before the next ReadyForQuery, as raw texts. */
    List<String> readAnswer() throws IOException {
        List<String> messages = new ArrayList<>();
        while (channel.next() != 'Z') {
            messages.add(channel.message().toString(StandardCharsets.ISO_8859_1));
        }
        return messages;
    }

    @Override
    public void close() {
        channel.close();
    }
}
