package io.omnisql.cli.cluster;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.certificates.CertificateFolder;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Program;
import io.omnisql.cli.system.TextFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A node whose data folder is on this machine. */
final class MachineNode implements Node {
    private static final String TOKEN_FILE = "admin-header";
    private static final int ADMIN_PORT = 19080;

    private final String name;
    private final NodeSettings settings;
    private final Path folder;
    private final Connections connections;

    MachineNode(String name, NodeSettings settings, Connections connections) {
        this.name = name;
        this.settings = settings;
        this.connections = connections;
        this.folder = settings.path("omnisql.node.data-folder")
                .orElseThrow(() -> new Failure(ExitCode.USAGE, "The settings lack omnisql.node.data-folder"));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public AdminClient admin() {
        Optional<String> tls = settings.text("quarkus.management.tls-configuration-name");
        URI address = Connections.address(
                settings.url(tls.isPresent(), "omnisql.admin.host", settings.number("omnisql.admin.port", ADMIN_PORT)));
        Path authorities = tls.flatMap(each -> settings.path("quarkus.tls." + each + ".trust-store.pem.certs"))
                .orElse(null);
        Path tokenFile = settings.path("omnisql.admin.token-file").orElse(folder.resolve(TOKEN_FILE));
        return connections.to(address, tokenFile, authorities);
    }

    @Override
    public Program logs(Log log, int lines, boolean follows) {
        Path file = log == Log.NODE
                ? settings.path("quarkus.log.file.path").orElse(folder.resolve("node.log"))
                : newestPostgresLog();
        List<String> follow = follows ? List.of("-f") : List.of();
        if (Files.exists(file)) {
            return Program.of("tail", "-n", Integer.toString(lines))
                    .with(follows ? List.of("-F") : List.of())
                    .with(file.toAbsolutePath().toString());
        }
        if (log == Log.NODE && name.equals(Discovery.SERVICE)) {
            return Program.of("journalctl", "--no-pager", "-o", "cat", "-u", name, "-n", Integer.toString(lines))
                    .with(follow);
        }
        throw new Failure(
                ExitCode.FAILED, name + " has no log file: it writes to the terminal or container that runs it");
    }

    @Override
    public Program psql(boolean isInteractive) {
        String role = settings.text("omnisql.bootstrap.role").orElse("app");
        Map<String, String> variables = new HashMap<>(Map.of(
                "PGHOST", settings.host("omnisql.sql.host"),
                "PGPORT", Integer.toString(settings.number("omnisql.sql.port", 5432))));
        Map<String, String> given = connections.environment();
        variables.put("PGDATABASE", given.getOrDefault("PGDATABASE", "omnisql"));
        variables.put("PGUSER", given.getOrDefault("PGUSER", role));
        if (role.equals(variables.get("PGUSER")) && !given.containsKey("PGPASSWORD")) {
            readable("omnisql.bootstrap.password-file").ifPresent(password -> variables.put("PGPASSWORD", password));
        }
        settings.path("omnisql.authority.folder").map(CertificateFolder::new).ifPresent(files -> {
            variables.put("PGSSLMODE", given.getOrDefault("PGSSLMODE", "verify-full"));
            variables.put(
                    "PGSSLROOTCERT",
                    given.getOrDefault("PGSSLROOTCERT", files.authorityFile().toString()));
        });
        return new Program(List.of("psql"), variables);
    }

    @Override
    public WebConsole console() {
        return new WebConsole(settings.console(), Optional.empty());
    }

    Stream<String> secrets() {
        return Stream.of("omnisql.bootstrap.password-file", "omnisql.peer.secret-file")
                .flatMap(key -> readable(key).stream());
    }

    private Optional<String> readable(String key) {
        return settings.path(key).filter(Files::isReadable).map(TextFiles::read);
    }

    private Path newestPostgresLog() {
        Path logs = folder.resolve("postgresql/log");
        if (!Files.isDirectory(logs)) {
            return logs;
        }
        try (Stream<Path> files = Files.list(logs)) {
            return files.max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .orElse(logs.resolve("postgresql.log"));
        } catch (IOException e) {
            throw Failure.cannot("read " + logs, e);
        }
    }
}
