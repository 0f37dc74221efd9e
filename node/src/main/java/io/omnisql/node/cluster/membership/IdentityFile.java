package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.base.file.DurableFile;
import io.omnisql.postgres.server.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The identity of this node in its data folder. A change is durable before anybody can see it. Thread-safe. */
public final class IdentityFile {
    private static final Logger LOG = Logger.getLogger(IdentityFile.class);
    private static final String NAME = "identity.json";
    private static final String ARCHIVE = "retired-";
    private static final List<String> STATE =
            List.of("log", "postgresql", "snapshots", "migration", "base.json", "upgrade.json", NAME);

    /** The releases of the earlier format do not check the format, but they refuse a field that they do not know, and print its name. */
    private static final String SEAL = "this data folder was upgraded, so only a newer release can open it";

    private final Path folder;
    private NodeIdentity identity;
    private boolean isSealed;

    private IdentityFile(Path folder, NodeIdentity identity, boolean isSealed) {
        this.folder = folder;
        this.identity = identity;
        this.isSealed = isSealed;
    }

    /**
     * Reads the identity, or formats a new folder.
     * @throws IllegalArgumentException if this release can neither read nor migrate the folder; nothing in it was changed
     * @throws IOException if the disk fails or the identity cannot be read; the node must not start with a wrong identity
     */
    public static IdentityFile open(Path folder) throws IOException {
        checkFormat(folder);
        Files.createDirectories(folder);
        if (Files.exists(folder.resolve(NAME))) {
            IdentityFile opened = read(folder);
            if (opened.identity.logBegun() && !opened.isMigrating() && !hasLog(folder)) {
                LOG.errorf(
                        "The log of member %s is missing, so the node has lost its promises: the folder is formatted"
                                + " again, and the node waits to join as a new member",
                        opened.identity.memberId());
                opened.retire();
            } else if (opened.needsMigration() && !opened.isMigrating() && !hasLog(folder)) {
                opened.retire(); // It has neither data nor promises.
            }
            return opened;
        }
        NodeIdentity first = NodeIdentity.fresh();
        var formatted = new IdentityFile(folder, first, false);
        formatted.write(first);
        LOG.infof("The data folder is formatted: incarnation=%s member=%s", first.incarnation(), first.memberId());
        return formatted;
    }

    /** Throws {@link IllegalArgumentException} if this release can neither read nor migrate the folder. Changes nothing. */
    public static void checkFormat(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        int format = Files.exists(file) ? format(file) : hasLog(folder) ? 1 : NodeIdentity.WAL_FORMAT;
        if (format > NodeIdentity.WAL_FORMAT || format < NodeIdentity.MIGRATED_FORMAT) {
            boolean isNewer = format > NodeIdentity.WAL_FORMAT;
            throw new IllegalArgumentException("omnisql.node.data-folder: " + folder + " was written by "
                    + (isNewer ? "a newer" : "an earlier") + " release (format " + format
                    + "; this release reads the formats "
                    + NodeIdentity.MIGRATED_FORMAT + " to " + NodeIdentity.WAL_FORMAT + "). Nothing in it was changed. "
                    + (isNewer
                            ? "Run it with that release"
                            : "First start it with a release of format " + NodeIdentity.MIGRATED_FORMAT));
        }
    }

    /** Reads only this field, because another release may have others. */
    private static int format(Path file) throws IOException {
        byte[] stored = Files.readAllBytes(file);
        try {
            return Json.read(stored, JsonNode.class).required("walFormat").asInt();
        } catch (IOException | JacksonException damaged) {
            throw new IOException(file + " cannot be read: " + damaged.getMessage(), damaged);
        }
    }

    private static boolean hasLog(Path folder) throws IOException {
        Path log = folder.resolve("log");
        if (!Files.isDirectory(log)) {
            return false;
        }
        try (Stream<Path> files = Files.list(log)) {
            return files.anyMatch(file -> file.getFileName().toString().endsWith(".wal"));
        }
    }

    private static IdentityFile read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        byte[] stored = Files.readAllBytes(file);
        try {
            ObjectNode fields = Json.read(stored, ObjectNode.class);
            boolean isSealed = fields.remove(SEAL) != null;
            return new IdentityFile(folder, Json.read(Json.write(fields), NodeIdentity.class), isSealed);
        } catch (IOException damaged) {
            throw new IOException(file + " cannot be read: " + damaged.getMessage(), damaged);
        }
    }

    /** The identity that is on the disk. */
    public synchronized NodeIdentity get() {
        return identity;
    }

    /** Whether the folder has the earlier format. No component may use it then. */
    public synchronized boolean needsMigration() {
        return identity.walFormat() < NodeIdentity.WAL_FORMAT;
    }

    /** Whether the migration of this folder has begun or is done. */
    public synchronized boolean isSealed() {
        return isSealed;
    }

    /** The old log may have been moved away already. */
    private boolean isMigrating() {
        return isSealed() && needsMigration();
    }

    /** Keeps the releases of the earlier format from opening this folder. */
    public synchronized void seal() throws IOException {
        write(identity, true);
    }

    /** Records that the folder has today's format, and that its empty log begins in this configuration. */
    public synchronized void migrated(ClusterMembership first) throws IOException {
        write(identity.migrated(first));
    }

    /** Records that this folder belongs to a cluster. */
    synchronized void belong(UUID clusterUid, long memberId, NodeIdentity.Beginning how) throws IOException {
        if (identity.belongs()) {
            throw new IllegalStateException("It belongs to cluster " + identity.clusterUid() + " already");
        }
        write(identity.belonging(clusterUid, memberId, how));
    }

    /** Records that this folder joins a cluster. {@code newest} is the latest configuration that its members know. */
    public synchronized void join(UUID clusterUid, long memberId, ClusterMembership newest) throws IOException {
        belong(clusterUid, memberId, new NodeIdentity.Beginning(false, newest));
        LOG.infof("This node joins: cluster=%s member=%d configuration=%d", clusterUid, memberId, newest.id());
    }

    /** Records that the log has its first file. If the log is missing at a later start, the node has lost its promises. */
    public synchronized void logBegun() throws IOException {
        if (!identity.logBegun()) {
            write(identity.withLogBegun());
        }
    }

    /** Changes the uid when the last member becomes a cluster of its own, so that the former members cannot connect to it. */
    public synchronized void becomeOtherCluster(UUID clusterUid) throws IOException {
        write(identity.inCluster(clusterUid));
    }

    /** Records that a later configuration is in force here. */
    public synchronized void configured(long configurationId) throws IOException {
        if (configurationId > identity.lastConfigurationId()) {
            write(identity.inConfiguration(configurationId));
        }
    }

    /** Archives the contents of the folder, deletes older archives and formats it again. No component may use it meanwhile. */
    public synchronized void retire() throws IOException {
        Path archive = folder.resolve(ARCHIVE + identity.memberId() + "-" + System.currentTimeMillis());
        Files.createDirectories(archive);
        // The identity is last: after a crash the next start finds it without a log, and retires the folder again.
        for (String name : STATE) {
            Path part = folder.resolve(name);
            if (Files.exists(part)) {
                Files.move(part, archive.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFile.force(archive);
        DurableFile.force(folder);
        write(NodeIdentity.fresh(), false);
        deleteArchivesBut(archive);
        LOG.infof("The data folder is retired: archive=%s incarnation=%s", archive, identity.incarnation());
    }

    private void deleteArchivesBut(Path kept) throws IOException {
        try (var archives = Files.newDirectoryStream(folder, ARCHIVE + "*")) {
            for (Path archive : archives) {
                if (!archive.equals(kept)) {
                    Folders.delete(archive);
                }
            }
        }
    }

    private void write(NodeIdentity next) throws IOException {
        write(next, isSealed);
    }

    private void write(NodeIdentity next, boolean seals) throws IOException {
        ObjectNode fields = Json.read(Json.write(next), ObjectNode.class);
        DurableFile.write(folder.resolve(NAME), Json.write(seals ? fields.put(SEAL, true) : fields));
        identity = next;
        isSealed = seals;
    }
}
