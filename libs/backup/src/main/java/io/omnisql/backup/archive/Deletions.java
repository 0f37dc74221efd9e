package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreException;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** Deletes many objects, several at a time. */
record Deletions(ObjectStore store) {
    private static final int TRANSFERS_MAX = 16;
    private static final int BATCH_PIECES = 1024;

    /** Returns false if the store refuses, as a locked bucket does for young objects. Some objects may be gone then. */
    boolean tryDelete(List<String> keys) throws IOException {
        Iterator<Integer> offsets =
                IntStream.range(0, Math.min(TRANSFERS_MAX, keys.size())).iterator();
        boolean isComplete = true;
        try (var stripes = new Prefetch<>(offsets, TRANSFERS_MAX, offset -> tryDeleteStripe(keys, offset))) {
            while (stripes.hasNext()) {
                isComplete &= stripes.next();
            }
        }
        return isComplete;
    }

    private boolean tryDeleteStripe(List<String> keys, int offset) throws IOException {
        try {
            for (int i = offset; i < keys.size(); i += TRANSFERS_MAX) {
                store.delete(keys.get(i));
            }
            return true;
        } catch (StoreException e) {
            if (!e.isDenied()) {
                throw e;
            }
            return false;
        }
    }

    /** Like {@link #tryDelete}, for a folder without subfolders. */
    boolean tryDeleteFolder(String folder) throws IOException {
        return tryDelete(store.list(folder).stream().map(name -> folder + name).toList()) && tryDelete(List.of(folder));
    }

    /**
     * Like {@link #tryDelete}, for the pieces of a stream, which may be too many for a listing. The last ones go first, so that the next
     * call finds the rest. About one batch stays after each call, which a listing can find.
     */
    boolean tryDeletePieces(String stream) throws IOException {
        for (int until = countPieces(stream); until > 0; until -= BATCH_PIECES) {
            IntStream numbers = IntStream.range(Math.max(0, until - BATCH_PIECES), until);
            if (!tryDelete(
                    numbers.mapToObj(number -> Piece.name(stream, number)).toList())) {
                return false;
            }
        }
        return true;
    }

    /** Counts in whole batches, with one request for each. */
    private int countPieces(String stream) throws IOException {
        int count = 0;
        while (store.storedAt(Piece.name(stream, count + BATCH_PIECES)).isPresent()
                || store.storedAt(Piece.name(stream, count + 2 * BATCH_PIECES)).isPresent()) {
            count += BATCH_PIECES;
        }
        return count;
    }
}
