package io.omnisql.node.runtime;

import io.omnisql.node.postgres.EmbeddedPostgres;
import io.omnisql.node.postgres.ExternalPostgres;
import io.omnisql.node.postgres.PostgresBinaries;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.settings.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Starts the PostgreSQL that the settings describe. Its data can be replaced just before the start.
 *
 * @param config of this node
 * @param parameters validated PostgreSQL settings
 * @param limits of this node
 * @param folder of PostgreSQL's files
 */
record NodePostgres(NodeConfig.Postgres config, Map<String, String> parameters, Limits limits, Path folder) {

    /** Replaces PostgreSQL's data if a fetched snapshot is ready. */
    @FunctionalInterface
    interface Replacement {
        /** Called while PostgreSQL does not run. */
        void replace() throws IOException;
    }

    /** Throws {@link IllegalArgumentException} with the key's name if a setting that PostgreSQL needs is missing. */
    static void check(NodeConfig.Postgres config) {
        if (config.mode() == NodeConfig.Postgres.Mode.EXTERNAL) {
            Path _ = needed("control-folder", config.controlFolder());
            Path _ = needed("socket-folder", config.socketFolder());
        }
    }

    /** Starts PostgreSQL; returns before it accepts sessions. */
    PostgresInstance start(Replacement replacement) throws IOException {
        return switch (config.mode()) {
            case EMBEDDED -> {
                replacement.replace();
                yield EmbeddedPostgres.start(new EmbeddedPostgres.Settings(
                        folder, binaries(), socketFolder(), sessionsOfClients(), parameters));
            }
            case EXTERNAL -> {
                Path control = needed("control-folder", config.controlFolder());
                Path socket = needed("socket-folder", config.socketFolder());
                ExternalPostgres.stop(control);
                replacement.replace();
                yield ExternalPostgres.start(
                        new ExternalPostgres.Settings(folder, control, socket, sessionsOfClients(), parameters));
            }
        };
    }

    /** A client that is still authenticating also has a PostgreSQL session. */
    private int sessionsOfClients() {
        return limits.clientConnectionsMax() + limits.unauthenticatedConnectionsMax();
    }

    private static Path needed(String key, Optional<Path> folder) {
        return folder.orElseThrow(
                () -> new IllegalArgumentException("omnisql.postgres." + key + ": an external PostgreSQL needs it"));
    }

    private Path socketFolder() throws IOException {
        Optional<Path> chosen = config.socketFolder();
        return chosen.isPresent() ? chosen.get() : EmbeddedPostgres.defaultSocketFolder(folder);
    }

    private Path binaries() throws IOException {
        Optional<Path> chosen = config.binariesFolder();
        return chosen.isPresent() ? chosen.get() : PostgresBinaries.defaultCache();
    }
}
