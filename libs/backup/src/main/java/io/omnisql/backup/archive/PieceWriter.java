package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Cuts a stream into objects and uploads a few of them at a time. So memory is bounded, and a failed request repeats only its piece. */
final class PieceWriter extends OutputStream {
    /** With more, the names would no longer sort by number. */
    private static final int PIECES_MAX = 1_000_000;

    private final ObjectStore store;
    private final String folder;
    private final String stream;
    private final Deque<Transfer<Piece>> uploads = new ArrayDeque<>();
    private final List<Piece> stored = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(Piece.BYTES);
    private long bytes;
    private boolean isCancelled;

    PieceWriter(ObjectStore store, String folder, String stream) {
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
            stored.add(uploads.remove().await());
        }
        int number = stored.size() + uploads.size();
        if (number == PIECES_MAX) {
            throw new IOException("The compressed backup has more than " + PIECES_MAX + " pieces of 8 MiB");
        }
        String name = Piece.name(stream, number);
        byte[] content = new byte[buffer.flip().remaining()];
        buffer.get(content).clear();
        bytes += content.length;
        uploads.add(Transfer.start(() -> {
            store.put(folder + name, content);
            return Piece.of(name, content);
        }));
    }

    /** Stores the rest, and returns all pieces when they are in the store. */
    List<Piece> finish() throws IOException {
        if (buffer.position() > 0) {
            upload();
        }
        while (!uploads.isEmpty()) {
            stored.add(uploads.remove().await());
        }
        return stored;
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
