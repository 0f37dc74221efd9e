package io.omnisql.postgres.client;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Map;

/** What a server announces when a session starts: the key that cancels its statements, and the ParameterStatus messages. */
public record Greeting(CancelKey key, Buffer parameters) {
    /** The client's side of the authentication. */
    @FunctionalInterface
    public interface Credentials {
        /** For a server that must trust the client. */
        Credentials NONE = () -> {
            throw new IOException("PostgreSQL asks for a password on its private socket, expected trust");
        };

        /** Answers the server's request for a password. */
        void present() throws IOException;
    }

    /** Starts a session and waits until it is ready. Throws {@link SqlFailure} if the server refuses it. */
    public static Greeting logIn(ServerConnection server, Map<String, String> startup, Credentials credentials)
            throws IOException {
        server.send(new StartupMessage(StartupPacket.VERSION, startup).encode());
        var key = new CancelKey(0, 0);
        Buffer parameters = Buffer.buffer();
        for (char type = server.next(); type != 'Z'; type = server.next()) {
            Buffer message = server.message();
            switch (type) {
                case 'E' -> throw new SqlFailure(BackendMessage.toError(message));
                case 'K' -> key = CancelKey.at(message, Frames.HEADER_BYTES);
                case 'S' -> parameters.appendBuffer(message);
                case 'R' -> {
                    if (message.getInt(Frames.HEADER_BYTES) != 0) {
                        credentials.present();
                    }
                }
                default -> {} // Notices are not needed.
            }
        }
        return new Greeting(key, parameters);
    }
}
