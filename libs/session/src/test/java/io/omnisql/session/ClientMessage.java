package io.omnisql.session;

import io.omnisql.postgres.protocol.Messages;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages of a client, with an encoder that is independent of the node's. Texts are in UTF-8. */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
sealed interface ClientMessage {
    record StartupMessage(int major, int minor, Map<String, String> parameters) implements ClientMessage {}

    record SASLInitialResponse(String mechanism, byte @Nullable [] data) implements ClientMessage {}

    record SASLResponse(byte[] data) implements ClientMessage {}

    record Query(String sql) implements ClientMessage {}

    record Parse(String statement, String sql, List<Integer> types) implements ClientMessage {}

    record Bind(
            String portal,
            String statement,
            List<Integer> formats,
            List<byte[]> parameters,
            List<Integer> resultFormats)
            implements ClientMessage {}

    record Describe(Target target, String name) implements ClientMessage {}

    record Close(Target target, String name) implements ClientMessage {}

    record Execute(String portal, int rowsMax) implements ClientMessage {}

    record Flush() implements ClientMessage {}

    record Sync() implements ClientMessage {}

    record CopyData(byte[] data) implements ClientMessage {}

    record CopyDone() implements ClientMessage {}

    record CopyFail(String reason) implements ClientMessage {}

    /** The first letter is the code in Describe and Close. */
    enum Target {
        STATEMENT,
        PORTAL
    }

    default Buffer encode() {
        return switch (this) {
            case StartupMessage(int major, int minor, Map<String, String> parameters) -> {
                Buffer packet =
                        Buffer.buffer().appendInt(0).appendUnsignedShort(major).appendUnsignedShort(minor);
                parameters.forEach((name, value) -> packet.appendBuffer(texts(name, value)));
                yield packet.appendByte((byte) 0).setInt(0, packet.length());
            }
            case SASLInitialResponse first ->
                Messages.message('p', texts(first.mechanism).appendBuffer(value(first.data)));
            case SASLResponse next -> Messages.message('p', Buffer.buffer(next.data));
            case Query query -> Messages.message('Q', texts(query.sql));
            case Parse parse -> {
                Buffer body = texts(parse.statement, parse.sql).appendUnsignedShort(parse.types.size());
                parse.types.forEach(body::appendInt);
                yield Messages.message('P', body);
            }
            case Bind bind -> {
                Buffer body = texts(bind.portal, bind.statement).appendBuffer(formats(bind.formats));
                body.appendUnsignedShort(bind.parameters.size());
                bind.parameters.forEach(parameter -> body.appendBuffer(value(parameter)));
                yield Messages.message('B', body.appendBuffer(formats(bind.resultFormats)));
            }
            case Describe(Target target, String name) ->
                Messages.message('D', texts(target.name().charAt(0) + name));
            case Close(Target target, String name) ->
                Messages.message('C', texts(target.name().charAt(0) + name));
            case Execute execute -> Messages.message('E', texts(execute.portal).appendInt(execute.rowsMax));
            case Flush _ -> Messages.message('H', texts());
            case Sync _ -> Messages.message('S', texts());
            case CopyData copy -> Messages.message('d', Buffer.buffer(copy.data));
            case CopyDone _ -> Messages.message('c', texts());
            case CopyFail fail -> Messages.message('f', texts(fail.reason));
        };
    }

    private static Buffer texts(String... texts) {
        Buffer all = Buffer.buffer();
        Arrays.stream(texts).forEach(text -> all.appendString(text).appendByte((byte) 0));
        return all;
    }

    private static Buffer value(byte @Nullable [] value) {
        return value == null
                ? Buffer.buffer().appendInt(-1)
                : Buffer.buffer().appendInt(value.length).appendBytes(value);
    }

    private static Buffer formats(List<Integer> formats) {
        Buffer all = Buffer.buffer().appendUnsignedShort(formats.size());
        formats.forEach(all::appendUnsignedShort);
        return all;
    }
}
