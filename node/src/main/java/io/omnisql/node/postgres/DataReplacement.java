package io.omnisql.node.postgres;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Replaces PostgreSQL's data while it does not run. A crash leaves the old data, the new data or none, never a mixture. The caller must
 * repeat the replacement until it succeeds.
 */
public final class DataReplacement {
    private static final String KEEP_REQUEST = "keep-pgdata";
    private static final String KEPT = "pgdata.diverged";

    private DataReplacement() {}

    /** The next {@link #replace} moves the old data to {@code pgdata.diverged} instead of deleting them. Only one such copy is kept. */
    public static void keepAtNextReplacement(Path dataFolder) throws IOException {
        Files.writeString(dataFolder.resolve(KEEP_REQUEST), "");
    }

    /** Whether such a copy exists. */
    public static boolean hasKeptData(Path dataFolder) {
        return Files.exists(dataFolder.resolve(KEPT));
    }

    /** Writes PostgreSQL's files into an empty folder. */
    @FunctionalInterface
    public interface Filling {
        /** The caller makes the files durable. */
        void fill(Path folder) throws IOException;
    }

    /**
     * Replaces the data in {@code dataFolder} durably. First kills PostgreSQL processes that still run there since before the restart
     * of the node.
     *
     * @param dataFolder as in {@link EmbeddedPostgres.Settings} and {@link ExternalPostgres.Settings}
     */
    public static void replace(Path dataFolder, Filling filling) throws IOException {
        var cluster =
                new ClusterFolder(dataFolder.toAbsolutePath(), ProcessUser.SAME); // The next start changes the owner.
        ClusterFolder.privateFolder(cluster.folder());
        OrphanedProcesses.kill(cluster.data());
        keepIfRequested(cluster);
        Path incoming = cluster.folder().resolve("pgdata.incoming");
        Path replaced = cluster.folder().resolve("pgdata.replaced");
        ClusterFolder.delete(incoming);
        ClusterFolder.privateFolder(incoming);
        filling.fill(incoming);
        force(incoming);
        ClusterFolder.delete(replaced);
        if (Files.exists(cluster.data())) {
            Files.move(cluster.data(), replaced, StandardCopyOption.ATOMIC_MOVE);
        }
        Files.move(incoming, cluster.data(), StandardCopyOption.ATOMIC_MOVE);
        forceOne(cluster.folder());
        ClusterFolder.delete(replaced);
    }

    private static void keepIfRequested(ClusterFolder cluster) throws IOException {
        Path request = cluster.folder().resolve(KEEP_REQUEST);
        if (Files.exists(request) && Files.exists(cluster.data())) {
            Path kept = cluster.folder().resolve(KEPT);
            ClusterFolder.delete(kept);
            Files.move(cluster.data(), kept, StandardCopyOption.ATOMIC_MOVE);
        }
        Files.deleteIfExists(request);
    }

    private static void force(Path folder) throws IOException {
        try (var paths = Files.walk(folder)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                forceOne(path);
            }
        }
    }

    private static void forceOne(Path path) throws IOException {
        if (Files.isSymbolicLink(path) || !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("Neither a file nor a folder: " + path);
        }
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
