package io.omnisql.node.runtime;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.restore.ScratchVerifier;
import io.omnisql.node.runtime.settings.Limits;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.upgrade.Installation;
import io.omnisql.node.upgrade.UpgradeFile;
import io.omnisql.postgres.server.PostgresBinaries;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.QuotedParameters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Creates the node's PostgreSQL, with its files in {@code folder}. */
record NodePostgres(
        NodeConfig.Postgres config,
        Installation installation,
        Map<String, String> parameters,
        Path folder,
        boolean logsClientData) {

    /** Throws {@link IllegalArgumentException} with the key's name if a setting that PostgreSQL needs is missing or wrong. */
    static void check(NodeConfig.Postgres config) {
        PostgresVersion version = version(config);
        if (config.mode() == NodeConfig.Postgres.Mode.EXTERNAL) {
            Path _ = needed("control-folder", config.controlFolder());
            Path _ = needed("socket-folder", config.socketFolder());
        } else if (config.programsFolder()
                .filter(folder -> !Files.isExecutable(folder.resolve("postgres")))
                .isPresent()) {
            throw new IllegalArgumentException("omnisql.postgres.programs-folder: "
                    + config.programsFolder().get() + " has no program postgres");
        } else if (config.programsFolder().isEmpty() && version != PostgresVersion.DEFAULT) {
            throw new IllegalArgumentException("omnisql.postgres.programs-folder: PostgreSQL " + version
                    + " needs it, because the embedded binaries have version " + PostgresVersion.DEFAULT);
        }
    }

    /** Throws {@link IllegalArgumentException} with the key's name if the version is not supported. */
    static PostgresVersion version(NodeConfig.Postgres config) {
        return PostgresVersion.parse(config.version());
    }

    /** That of the settings, unless an upgrade or a rollback has given the data folder another version. */
    static Installation installation(NodeConfig.Postgres config, UpgradeFile upgrades) {
        var configured = new Installation(
                version(config),
                config.programsFolder()
                        .map(own -> own.toAbsolutePath().toString())
                        .orElse(null));
        return upgrades.installation()
                .filter(stored -> stored.version() != configured.version())
                .orElse(configured);
    }

    /** PostgreSQL does not run yet. These parameters override the node's. */
    PostgresServer open(Map<String, String> overrides) throws IOException {
        Path sockets = config.socketFolder().isPresent()
                ? config.socketFolder().get()
                : PostgresServer.defaultSocketFolder(folder);
        return open(overrides, folder, sockets, config.controlFolder());
    }

    /** Verifies backups with a second PostgreSQL. */
    ScratchVerifier verifier() {
        return new ScratchVerifier(
                folder.resolve(ScratchVerifier.FOLDER), overrides -> openSecond(ScratchVerifier.FOLDER, overrides));
    }

    /** A second PostgreSQL, whose folders have this name within those of the first. */
    PostgresServer openSecond(String name, Map<String, String> overrides) throws IOException {
        // A node that is root must not create a folder within one that belongs to PostgreSQL's user.
        Path sockets = config.mode() == NodeConfig.Postgres.Mode.EXTERNAL
                ? needed("socket-folder", config.socketFolder()).resolve(name)
                : PostgresServer.defaultSocketFolder(folder.resolve(name));
        return open(
                overrides, folder.resolve(name), sockets, config.controlFolder().map(own -> own.resolve(name)));
    }

    private PostgresServer open(Map<String, String> overrides, Path files, Path sockets, Optional<Path> control)
            throws IOException {
        var all = new HashMap<>(parameters);
        all.putAll(overrides);
        var settings = new PostgresServer.Settings(
                files, sockets, Limits.BACKENDS_MAX, all, QuotedParameters.of(config.parameters()), logsClientData);
        return switch (config.mode()) {
            case EMBEDDED -> PostgresServer.embedded(settings, binaries());
            case EXTERNAL ->
                PostgresServer.sidecar(settings, needed("control-folder", control), installation.version());
        };
    }

    private static Path needed(String key, Optional<Path> folder) {
        return folder.orElseThrow(
                () -> new IllegalArgumentException("omnisql.postgres." + key + ": an external PostgreSQL needs it"));
    }

    private PostgresBinaries binaries() throws IOException {
        if (installation.folder() != null) {
            Path programs = Path.of(installation.folder());
            if (!Files.isExecutable(programs.resolve("postgres"))) {
                throw new IOException("PostgreSQL " + installation.version() + " is not installed in " + programs);
            }
            return new PostgresBinaries(programs, installation.version());
        }
        Optional<Path> cache = config.binariesFolder();
        return PostgresBinaries.unpackedIn(cache.isPresent() ? cache.get() : PostgresBinaries.defaultCache());
    }
}
