package io.omnisql.node.migration;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.replication.engine.InheritedData;
import io.omnisql.postgres.server.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/** The files of the old release in a data folder. Each change ends with a write of the identity, and is repeated after a crash before it. */
record OldFolder(Path folder, IdentityFile identity) {
    private static final List<String> OBSOLETE = List.of("log", "snapshots", "held-slot");

    /** Has the sealed state, and later the obsolete files, until the node works. */
    static Path archive(Path folder) {
        return folder.resolve("migration");
    }

    private Path stateFile() {
        return archive(folder).resolve("state.json");
    }

    OldLog readLog() throws IOException {
        return OldLog.read(folder.resolve("log"), identity.get().belonging());
    }

    /** Whether the old release has found that this node's tables differ from those of the others, and has not replaced them yet. */
    boolean hasDiverged() {
        return Files.exists(folder.resolve("postgresql/keep-pgdata"));
    }

    /** The state with which the folder was sealed; empty before that. */
    Optional<OldState> sealedState() throws IOException {
        return identity.isSealed()
                ? Optional.of(Json.read(Files.readAllBytes(stateFile()), OldState.class))
                : Optional.empty();
    }

    /** Makes this state final: the old release cannot open the folder any more. */
    void seal(OldState state) throws IOException {
        Files.createDirectories(archive(folder));
        DurableFile.write(stateFile(), Json.write(state));
        DurableFile.force(folder);
        identity.seal();
    }

    /** Gives the folder today's format, with an empty log that begins in this configuration. PostgreSQL's data stay where they are. */
    void finish(ClusterMembership configuration, boolean isSource) throws IOException {
        for (String name : OBSOLETE) {
            if (Files.exists(folder.resolve(name))) {
                Files.move(folder.resolve(name), archive(folder).resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFile.force(archive(folder));
        Folders.delete(folder.resolve("postgresql/superuser-password"));
        InheritedData.record(folder, identity.get().belonging().self(), isSource);
        identity.migrated(configuration);
    }
}
