package io.omnisql.node.capture;

import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.ChangesCodec;
import io.omnisql.node.changes.ChunkReader;
import io.omnisql.node.changes.StoredChanges;
import io.omnisql.node.changes.Table;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A file with the changes of one transaction, in chunks. The stream's thread writes it while the transaction is open. After the capture it
 * belongs to the caller that waited for the transaction.
 */
final class SpillFile implements StoredChanges {
    private static final int WRITTEN_BYTES_MAX = 1 << 20;

    private final SpillFolder folder;
    private final FileChannel channel;
    private final List<Chunk> chunks = new ArrayList<>();
    private long changeCount;
    private long bytes;
    private int tableCount;
    private boolean isClosed;

    /**
     * The position of a chunk, and the numbers of changes and tables before it.
     *
     * @param weight estimated heap size of its changes, in bytes
     */
    private record Chunk(long firstChange, long position, int tablesBefore, boolean hasDdl, long weight) {}

    SpillFile(SpillFolder folder) throws IOException {
        this.folder = folder;
        this.channel = folder.open();
    }

    /** Number of changes in the file. */
    long changeCount() {
        return changeCount;
    }

    /**
     * Writes a chunk.
     *
     * @param tables all tables of the transaction; the chunk describes those that earlier chunks do not
     * @param weight estimated heap size of the changes, in bytes
     */
    void append(List<Table> tables, List<Change> changes, long weight) throws IOException {
        ByteBuffer chunk = ChangesCodec.encodeChunk(tables, tableCount, changes, ChunkReader.CHUNK_BYTES_MAX);
        long written = Integer.BYTES + (long) chunk.remaining();
        folder.take(written);
        boolean hasDdl = changes.stream().anyMatch(Change.DdlStatement.class::isInstance);
        chunks.add(new Chunk(changeCount, bytes, tableCount, hasDdl, weight));
        write(ByteBuffer.allocate(Integer.BYTES).putInt(chunk.remaining()).flip(), bytes);
        write(chunk, bytes + Integer.BYTES);
        bytes += written;
        changeCount += changes.size();
        tableCount = tables.size();
    }

    /** In steps, because Java keeps a copy of each step outside the heap. */
    private void write(ByteBuffer buffer, long position) throws IOException {
        int end = buffer.limit();
        for (long at = position; buffer.position() < end; ) {
            buffer.limit(Math.min(end, buffer.position() + WRITTEN_BYTES_MAX));
            at += channel.write(buffer, at);
        }
    }

    /** Changes that were read back into memory. {@code weight} is the estimated heap size of each one, in bytes. */
    record Returned(List<Change> changes, long weight) {}

    /**
     * Removes all changes from {@code firstForgotten} on. Earlier changes of the same chunk are also removed from the file; they are
     * returned.
     *
     * @param tables all tables of the transaction
     */
    Returned truncate(long firstForgotten, List<Table> tables) throws IOException {
        Chunk chunk = chunks.removeLast();
        while (chunk.firstChange > firstForgotten) {
            chunk = chunks.removeLast();
        }
        int count = Math.toIntExact(firstForgotten - chunk.firstChange);
        var returned = new Returned(List.of(), 0);
        if (count > 0) {
            int length = ByteBuffer.wrap(read(chunk.position, Integer.BYTES)).getInt();
            var known = new ArrayList<>(tables.subList(0, chunk.tablesBefore));
            List<Change> changes = ChangesCodec.decodeChunk(read(chunk.position + Integer.BYTES, length), known);
            returned = new Returned(List.copyOf(changes.subList(0, count)), chunk.weight / changes.size());
        }
        folder.giveBack(bytes - chunk.position);
        channel.truncate(chunk.position);
        bytes = chunk.position;
        changeCount = chunk.firstChange;
        tableCount = chunk.tablesBefore;
        return returned;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean hasDdl() {
        return chunks.stream().anyMatch(Chunk::hasDdl);
    }

    @Override
    public byte[] read(long position, int count) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.toIntExact(Math.min(count, bytes - position)));
        while (buffer.hasRemaining()) {
            if (channel.read(buffer, position + buffer.position()) < 0) {
                throw new EOFException("The file with a transaction's changes is too short");
            }
        }
        return buffer.array();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        folder.giveBack(bytes);
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
