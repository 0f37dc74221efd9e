package io.omnisql.backup.store;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Objects under keys whose parts are separated by slashes. An object appears completely or not at all. Thread-safe. Every call blocks
 * until a deadline at most, and fails with {@link StoreException}. A folder is the empty text or ends with a slash.
 */
public interface ObjectStore extends AutoCloseable {

    /** Returns the store at this location. The first request loads its library and reads the credentials. */
    static ObjectStore open(StoreSettings settings) {
        return settings.isS3()
                ? new S3Store(settings, Deadline.SMALL_REQUEST)
                : new OpenDalStore(settings, Deadline.SMALL_REQUEST);
    }

    /** Creates or replaces an object. */
    void put(String key, byte[] content) throws IOException;

    /** The content of an object; empty if it does not exist. */
    Optional<byte[]> get(String key) throws IOException;

    /** When an object was written, by the store's clock; empty if it does not exist. */
    Optional<Instant> storedAt(String key) throws IOException;

    /** The names of the objects directly in a folder, sorted. */
    List<String> list(String folder) throws IOException;

    /** The names of the folders directly in a folder, sorted and without a slash. */
    List<String> folders(String folder) throws IOException;

    /** Deletes an object or an empty folder, if it exists. */
    void delete(String key) throws IOException;

    /** Deletes what interrupted writes have left more than an hour before this time. */
    void deleteLeftovers(Instant reached) throws IOException;

    /** Cancels the pending requests, and waits a few seconds at most until none of them can write a file any more. */
    @Override
    void close();
}
