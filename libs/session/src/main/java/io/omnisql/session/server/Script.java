package io.omnisql.session.server;

import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.sql.OwnStatements;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Statements that the node runs in a client's PostgreSQL session. They leave the client's prepared statements alone, also the unnamed
 * one. Parameters and results are binary, so values of type bytea are independent of the client's encoding and settings.
 */
public final class Script {
    private static final String STATEMENT = "omnisql:node";

    private static final Buffer CLOSE = FrontendMessage.close('S', STATEMENT);

    private final Buffer messages = Buffer.buffer();

    /** A script whose transaction also works on a standby, and does not wait, if the session's default is SERIALIZABLE. */
    public static Script readCommitted() {
        return new Script().add("SET transaction_isolation = 'read committed'");
    }

    /** Appends a statement of the node, with a raw text. */
    public Script add(String sql, byte[]... parameters) {
        return prepareOwn(sql, List.of()).execute(Arrays.<byte @Nullable []>asList(parameters));
    }

    /** Appends a statement of the node, with parameters as texts in ASCII. */
    public Script addWithTexts(String sql, String... parameters) {
        List<byte @Nullable []> values = new ArrayList<>();
        Arrays.stream(parameters).map(Script::utf8).forEach(values::add);
        return prepareOwn(sql, List.of()).execute(List.of(), values, FrontendMessage.BINARY);
    }

    /** Prepares a statement of the node for {@link #execute}. Insights leaves it out. */
    public Script prepareOwn(String sql, List<Integer> types) {
        return prepare(OwnStatements.marked(sql), types);
    }

    /** Prepares a client's statement for {@link #execute}. */
    public Script prepare(String sql, List<Integer> types) {
        messages.appendBuffer(CLOSE).appendBuffer(FrontendMessage.parse(STATEMENT, sql, types));
        return this;
    }

    /** Prepares a query that returns its parameters, by which PostgreSQL converts values between their formats. */
    public Script prepareEcho(List<Integer> types) {
        return prepareOwn(
                IntStream.rangeClosed(1, types.size())
                        .mapToObj(number -> "$" + number)
                        .collect(Collectors.joining(", ", "SELECT ", "")),
                types);
    }

    /** Runs the statement that was prepared last, with binary parameters and results. */
    public Script execute(List<byte @Nullable []> parameters) {
        return execute(FrontendMessage.BINARY, parameters, FrontendMessage.BINARY);
    }

    /** Runs the statement that was prepared last, with these formats. */
    public Script execute(List<Integer> formats, List<byte @Nullable []> parameters, List<Integer> resultFormats) {
        messages.appendBuffer(FrontendMessage.bind(STATEMENT, formats, parameters, resultFormats))
                .appendBuffer(FrontendMessage.execute(""));
        return this;
    }

    /** Closes the unnamed portal, which a client within a block could otherwise take for its own. */
    public Script closePortal() {
        messages.appendBuffer(FrontendMessage.close('P', ""));
        return this;
    }

    /** Appends a message that fails, so that an open block is aborted. */
    public Script fail() {
        messages.appendBuffer(CLOSE).appendBuffer(FrontendMessage.execute(STATEMENT));
        return this;
    }

    /** The messages, with one Sync at the end. */
    public Buffer end() {
        return closed().appendBuffer(FrontendMessage.SYNC);
    }

    /** The messages without a Sync. */
    public Buffer closed() {
        return messages.appendBuffer(CLOSE);
    }

    /** The text of an SQL file in the owner's package. */
    public static String resource(Class<?> owner, String name) {
        try (InputStream in = Objects.requireNonNull(owner.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The value for a parameter that the statement reads with {@code convert_from($n, 'UTF8')}. */
    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
