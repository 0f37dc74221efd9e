package io.omnisql.node.replication.engine;

import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The small files of replication: what PostgreSQL's data are, and the point from which the node keeps its log. */
record StateFiles(Path dataFolder) {

    /**
     * The point up to which this node's PostgreSQL has the WAL.
     *
     * @param snapshot if the point comes from a snapshot, the mark that the protocol needs until its log has recorded it
     */
    record Base(LogPoint point, @Nullable SnapshotMark snapshot) {}

    Path postgresFolder() {
        return dataFolder.resolve("postgresql");
    }

    private Path copyFile() {
        return postgresFolder().resolve("copy.json");
    }

    Path damageFile() {
        return postgresFolder().resolve("damage.json");
    }

    private Path noInitdbFile() {
        return postgresFolder().resolve("no-initdb");
    }

    private Path baseFile() {
        return dataFolder.resolve("base.json");
    }

    Copy copy() throws IOException {
        boolean exists = DataFolder.at(postgresFolder()).exists();
        return meaning(exists ? read(copyFile(), Copy.class, Copy.MISSING) : Copy.MISSING);
    }

    /** What a recorded copy means in this folder. */
    Copy meaning(Copy recorded) {
        return recorded.equals(Copy.MISSING) && Files.exists(noInitdbFile()) ? Copy.AWAITED : recorded;
    }

    void forbidInitdb() throws IOException {
        Files.createDirectories(postgresFolder());
        DurableFile.write(noInitdbFile(), new byte[0]);
    }

    void write(Copy copy) throws IOException {
        DurableFile.write(copyFile(), Json.write(copy));
    }

    Base base() throws IOException {
        return read(baseFile(), Base.class, new Base(LogPoint.ORIGIN, null));
    }

    void write(Base base) throws IOException {
        DurableFile.write(baseFile(), Json.write(base));
    }

    private static <T> T read(Path file, Class<T> type, T missing) throws IOException {
        try {
            return Files.exists(file) ? Json.read(Files.readAllBytes(file), type) : missing;
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }
}
