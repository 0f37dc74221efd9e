package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/** Cuts a stream into objects and uploads a few of them at a time. So memory is bounded, and a failed request repeats only its piece. */
final class PieceWriter extends OutputStream {
    private final ObjectStore store;
    private final String folder;
    private final String stream;
    private final Deque<Transfer<Piece>> uploads = new ArrayDeque<>();
    private final List<Piece> stored = new ArrayList<>();
    private final List<Piece> sublists = new ArrayList<>();
    private final ByteBuffer buffer;
    private int started;
    private long bytes;
    private boolean isCancelled;

    PieceWriter(ObjectStore store, String folder, String stream, int pieceBytes) {
        this.buffer = ByteBuffer.allocate(pieceBytes);
        this.store = store;
        this.folder = folder;
        this.stream = stream;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int done = 0; done < length && !isCancelled; ) {
            int count = Math.min(length - done, buffer.remaining());
            buffer.put(source, offset + done, count);
            done += count;
            if (!buffer.hasRemaining()) {
                upload();
            }
        }
    }

    private void upload() throws IOException {
        if (uploads.size() == Piece.TRANSFERS_MAX) {
            awaitOldest();
        }
        String name = Piece.name(stream, started++);
        byte[] content = new byte[buffer.flip().remaining()];
        buffer.get(content).clear();
        bytes += content.length;
        uploads.add(Transfer.start(() -> put(name, content)));
    }

    private Piece put(String name, byte[] content) throws IOException {
        store.put(folder + name, content);
        return Piece.of(name, content);
    }

    private void awaitOldest() throws IOException {
        stored.add(uploads.remove().await());
        if (stored.size() == Piece.PER_SUBLIST) {
            sublists.add(put(Piece.sublistName(stream, sublists.size()), Piece.encode(stored)));
            stored.clear();
        }
    }

    /** Stores the rest, and returns the lines for {@link Piece#LIST} when all pieces are in the store. */
    List<Piece> finish() throws IOException {
        if (buffer.position() > 0) {
            upload();
        }
        while (!uploads.isEmpty()) {
            awaitOldest();
        }
        return Stream.concat(sublists.stream(), stored.stream()).toList();
    }

    long bytes() {
        return bytes;
    }

    /** Ends the uploads, and discards what is written from now on. */
    void cancel() {
        isCancelled = true;
        uploads.forEach(Transfer::cancel);
    }
}
