package io.omnisql.node.runtime;

import io.omnisql.postgres.server.LiveFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/** Keeps other users of the machine from the node's files: the log has clients' data and the verifiers of their passwords. */
final class PrivateFiles {
    private static final Set<PosixFilePermission> OWNERS = EnumSet.of(
            PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

    private PrivateFiles() {}

    /**
     * Creates the data folder, or removes the permissions of other users from an existing one and its files, which a copy or a mount may
     * have opened. Skips files of other owners: PostgreSQL's files, if the node runs as root.
     */
    static void close(Path dataFolder) throws IOException {
        Files.createDirectories(dataFolder);
        int self = owner(dataFolder);
        LiveFolder.walk(dataFolder.toRealPath(), (path, attributes) -> {
            boolean isOwn = (attributes.isDirectory() || attributes.isRegularFile()) && owner(path) == self;
            if (isOwn) {
                restrict(path);
            }
            return isOwn;
        });
    }

    private static int owner(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:uid");
    }

    private static void restrict(Path path) throws IOException {
        Set<PosixFilePermission> permissions =
                Files.readAttributes(path, PosixFileAttributes.class).permissions();
        if (!OWNERS.containsAll(permissions)) {
            permissions.retainAll(OWNERS);
            Files.setPosixFilePermissions(path, permissions);
        }
    }
}
