package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the files of one base backup: first its tar archive, then PostgreSQL's manifest. The backup counts only after {@link
 * Archive#commit}. Not thread-safe.
 */
public final class BackupWriter implements AutoCloseable {
    static final String TAR = "base.tar";
    static final String MANIFEST = "backup_manifest";

    private static final int COMPRESSING_THREADS = 2;

    private final ObjectStore store;
    private final String folder;
    private final Encoding encoding;
    private final List<Piece> pieces = new ArrayList<>();
    private long storedBytes;
    private @Nullable OpenFile file;

    private record OpenFile(PieceWriter pieces, OutputStream plain) {}

    BackupWriter(ObjectStore store, String folder, Encoding encoding) {
        this.store = store;
        this.folder = folder;
        this.encoding = encoding;
    }

    /** Begins the tar archive. Do not close the stream. */
    public OutputStream beginTar() throws IOException {
        return begin(TAR);
    }

    /** Ends the tar archive and begins the manifest. Do not close the stream. */
    public OutputStream beginManifest() throws IOException {
        return begin(MANIFEST);
    }

    private OutputStream begin(String name) throws IOException {
        endFile();
        var writer = new PieceWriter(store, folder, name + encoding.suffix(), Piece.BYTES);
        file = new OpenFile(writer, Encoding.compressing(encoding.encrypting(writer), COMPRESSING_THREADS));
        return file.plain;
    }

    private void endFile() throws IOException {
        if (file != null) {
            file.plain.close();
            pieces.addAll(file.pieces.finish());
            storedBytes += file.pieces.bytes();
            file = null;
        }
    }

    /** Waits until all objects are stored, adds their checksums, and returns their size in bytes. */
    public long finish() throws IOException {
        endFile();
        store.put(folder + Piece.LIST, Piece.encode(pieces));
        return storedBytes;
    }

    /** Gives an unfinished backup up. Its objects stay until {@link Archive#expire}. */
    @Override
    public void close() throws IOException {
        if (file != null) {
            file.pieces.cancel();
            file.plain.close(); // Frees the native memory of zstd.
        }
    }
}
