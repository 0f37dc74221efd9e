package io.omnisql.node.api.client;

import io.omnisql.node.postgres.protocol.BackendDecoder;
import io.omnisql.node.postgres.protocol.BackendMessage.DataRow;
import io.omnisql.node.postgres.protocol.FrameSplitter;
import io.omnisql.node.postgres.protocol.Piece;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The DataRow messages of a statement. They are decoded one at a time, because decoded rows can need twenty times the memory. */
final class Rows implements Iterable<List<@Nullable String>> {
    private final List<byte[]> chunks = new ArrayList<>();

    /** Copies the next bytes, which may begin and end inside a message. */
    void add(ByteBuffer bytes) {
        byte[] chunk = new byte[bytes.remaining()];
        bytes.get(chunk);
        chunks.add(chunk);
    }

    @Override
    public Iterator<List<@Nullable String>> iterator() {
        var splitter = FrameSplitter.ofBackend(Integer.MAX_VALUE);
        return chunks.stream()
                .flatMap(chunk -> {
                    splitter.push(chunk);
                    return Stream.generate(splitter::next).takeWhile(Objects::nonNull);
                })
                .map(piece -> values((Piece.Frame) piece))
                .iterator();
    }

    private static List<@Nullable String> values(Piece.Frame frame) {
        var row = (DataRow) BackendDecoder.UTF_8.decode(frame.type(), frame.body());
        List<@Nullable String> values = new ArrayList<>(row.values().size());
        for (byte[] value : row.values()) {
            values.add(value == null ? null : new String(value, StandardCharsets.UTF_8));
        }
        return values;
    }
}
