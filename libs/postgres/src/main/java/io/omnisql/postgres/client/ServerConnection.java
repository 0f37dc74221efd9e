package io.omnisql.postgres.client;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;

/** A client's blocking connection as messages. {@link Greeting} and {@link QueryResult} read the server's answers from it. */
public interface ServerConnection {
    /** Sends messages, at the latest before {@link #next} waits. */
    void send(Buffer messages) throws IOException;

    /** Waits for the next message, and returns its type. */
    char next() throws IOException;

    /** Reads the current message, with its header. Call it at most once for each message. */
    Buffer message() throws IOException;

    /** Reads the current ErrorResponse. It may throw at once if the error ends the session. */
    default Buffer error() throws IOException {
        return message();
    }
}
