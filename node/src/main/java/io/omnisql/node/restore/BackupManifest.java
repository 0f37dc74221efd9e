package io.omnisql.node.restore;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.json.JsonMapper;

/** Checks the files of a base backup against PostgreSQL's {@code backup_manifest}, as {@code pg_verifybackup} does. */
final class BackupManifest {
    private final Map<String, Entry> unseen = new HashMap<>();

    private record Document(
            @JsonProperty(value = "Files", required = true) List<Entry> files) {}

    private record Entry(
            @JsonProperty(value = "Path", required = true) String path,
            @JsonProperty("Size") long bytes,
            @JsonProperty("Checksum") @Nullable String checksum) {}

    /** Reads the manifest, whose checksums must be CRC32C. */
    BackupManifest(InputStream json) throws IOException {
        try {
            JsonMapper.shared().readValue(json, Document.class).files().forEach(file -> unseen.put(file.path(), file));
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            throw new IOException("the manifest cannot be read: " + e.getOriginalMessage(), e);
        }
    }

    /** Throws {@link IOException} unless the manifest has this file, and it was not checked before. */
    void check(String path, long bytes, int crc32c) throws IOException {
        Entry expected = unseen.remove(path);
        if (expected == null) {
            throw new IOException("the file " + path + " is not in the manifest");
        }
        // PostgreSQL prints the bytes in the order of the machine.
        String checksum = HexFormat.of().toHexDigits(Integer.reverseBytes(crc32c));
        if (expected.bytes() != bytes || !checksum.equals(expected.checksum())) {
            throw new IOException("the file " + path + " has another size or checksum than in the manifest");
        }
    }

    /** Throws {@link IOException} unless all files were checked. */
    void checkComplete() throws IOException {
        if (!unseen.isEmpty()) {
            throw new IOException("the file " + unseen.keySet().iterator().next() + " of the manifest is missing");
        }
    }
}
