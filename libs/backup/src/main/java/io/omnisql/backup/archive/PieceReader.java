package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Joins the pieces of a stream. It downloads a few ahead, and checks each before it returns a byte of it. */
final class PieceReader extends InputStream {
    private final ObjectStore store;
    private final String folder;
    private final Deque<Piece> remaining;
    private final Deque<Transfer<byte[]>> downloads = new ArrayDeque<>();
    private ByteBuffer current = ByteBuffer.allocate(0);

    PieceReader(ObjectStore store, String folder, List<Piece> pieces) {
        this.store = store;
        this.folder = folder;
        this.remaining = new ArrayDeque<>(pieces);
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(current.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !hasMore()) {
            return -1;
        }
        int count = Math.min(length, current.remaining());
        current.get(target, offset, count);
        return count;
    }

    /** The decryption takes a short read for the end of the stream, and its channel reads on only while bytes are available. */
    @Override
    public int available() {
        return current.hasRemaining() || downloads.isEmpty() ? current.remaining() : 1;
    }

    private boolean hasMore() throws IOException {
        while (!current.hasRemaining()) {
            while (!remaining.isEmpty() && downloads.size() < Piece.TRANSFERS_MAX) {
                Piece piece = nextPiece();
                downloads.add(Transfer.start(() -> download(piece)));
            }
            if (downloads.isEmpty()) {
                return false;
            }
            current = ByteBuffer.wrap(downloads.element().await()); // A failed download fails each further read.
            downloads.remove();
        }
        return true;
    }

    private Piece nextPiece() throws IOException {
        Piece first = remaining.element();
        if (first.isSublist()) {
            List<Piece> listed = Piece.decode(folder + first.name(), download(first));
            remaining.remove();
            listed.reversed().forEach(remaining::addFirst);
        }
        return remaining.remove();
    }

    private byte[] download(Piece piece) throws IOException {
        String key = folder + piece.name();
        byte[] content = store.get(key).orElseThrow(() -> new DamagedObject(key, "is missing"));
        if (!Piece.of(piece.name(), content).equals(piece)) {
            throw new DamagedObject(key, "is damaged: its checksum is not the one in " + Piece.LIST);
        }
        return content;
    }

    @Override
    public void close() {
        downloads.forEach(Transfer::cancel);
    }
}
