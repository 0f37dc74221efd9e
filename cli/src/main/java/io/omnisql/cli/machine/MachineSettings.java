package io.omnisql.cli.machine;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.certificates.CertificateFolder;
import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.machine.Endpoints.Port;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The settings that {@code init} and {@code join} write for a node.
 *
 * @param isFirst whether the node creates the cluster
 * @param chosen further settings of the user
 */
public record MachineSettings(MachineFolder folder, Endpoints endpoints, boolean isFirst, Map<String, String> chosen) {
    private static final String PROGRAMS = "omnisql.postgres.programs-folder";
    private static final String MARKER = "omnisql.bootstrap.marker-file";
    private static final String PEER_ADDRESS = "omnisql.peer.address";
    private static final String TLS = "cluster";
    private static final int NAME_CHARS = 16;

    /** Fails if a chosen key is malformed, or would break the setup. */
    void check() {
        if (version() != PostgresVersion.DEFAULT && !chosen.containsKey(PROGRAMS) && !hasDebianPrograms()) {
            throw new Failure(
                    ExitCode.USAGE,
                    "Install PostgreSQL " + version() + " in " + debianPrograms() + ", or name its folder with --set "
                            + PROGRAMS);
        }
        if (!hasInstalledPostgres() && !endpoints.listen().matches("localhost|127[.\\d]+")) {
            throw new Failure(
                    ExitCode.USAGE,
                    "The embedded PostgreSQL has old libraries, and must not serve the network. Install PostgreSQL "
                            + version() + " in " + debianPrograms() + ", or name its folder with --set " + PROGRAMS
                            + "=FOLDER");
        }
        if (folder.path().toString().matches("(?s).*[,\\\\].*")) { // The setting for the trusted authorities is a list.
            throw new Failure(ExitCode.USAGE, "Choose a folder without a comma or backslash in its path, with --data");
        }
        for (String key : chosen.keySet()) {
            if (!key.matches("(omnisql|quarkus)\\.[\\w.\"-]+")) {
                throw new Failure(ExitCode.USAGE, "--set: '" + key + "' is not the key of a setting");
            }
            if (fixed().containsKey(key) || key.matches("omnisql\\.(cluster\\..*|reader\\..*|bootstrap\\.members)")) {
                throw new Failure(ExitCode.USAGE, "--set: this command decides " + key + " itself");
            }
        }
    }

    /** Whether the node runs another PostgreSQL than the embedded one. The installer of the service installs one. */
    boolean hasInstalledPostgres() {
        return chosen.containsKey(PROGRAMS)
                ? !chosen.get(PROGRAMS).isBlank()
                : folder.equals(MachineFolder.OF_SERVICE) || hasDebianPrograms();
    }

    private PostgresVersion version() {
        return PostgresVersion.find(chosen.getOrDefault(PostgresVersion.KEY, PostgresVersion.DEFAULT.toString()))
                .orElseThrow(() -> new Failure(
                        ExitCode.USAGE,
                        "--set: " + PostgresVersion.KEY + " needs one of " + PostgresVersion.choices()));
    }

    private Path debianPrograms() {
        return Path.of("/usr/lib/postgresql", version().toString(), "bin");
    }

    private boolean hasDebianPrograms() {
        return Files.isExecutable(debianPrograms().resolve("pg_rewind"));
    }

    /** Whether the stored settings are those of the same command with the same address, which the cluster may know already. */
    boolean continues(NodeSettings stored) {
        return stored.text(MARKER).isPresent() == isFirst
                && stored.text(PEER_ADDRESS).equals(Optional.of(endpoints.peerAddress()));
    }

    /** The contents of the file. The folder must have the certificate authority, after which the cluster is named. */
    String text() {
        Map<String, String> all = new TreeMap<>();
        boolean isService = folder.equals(MachineFolder.OF_SERVICE);
        if (isService || hasDebianPrograms()) {
            all.put(PROGRAMS, debianPrograms().toString());
        }
        if (!isService) {
            all.put("quarkus.log.file.enabled", "true");
            all.put("quarkus.log.file.path", file("node.log"));
        }
        all.put("omnisql.cluster.id", folder.fingerprint().substring(0, NAME_CHARS));
        all.put("quarkus.tls." + TLS + ".reload-period", "30s");
        all.putAll(chosen);
        all.putAll(fixed());
        return all.entrySet().stream()
                .map(each -> each.getKey() + "=" + NodeSettings.escape(each.getValue()))
                .collect(Collectors.joining(
                        "\n",
                        "# Settings of this node. Environment variables take precedence.\nconfig_ordinal=270\n",
                        "\n"));
    }

    private Map<String, String> fixed() {
        Map<String, String> all = encryption();
        Map.of("sql", Port.SQL, "peer", Port.PEER, "http", Port.HTTP, "admin", Port.MANAGEMENT)
                .forEach((name, port) -> {
                    all.put("omnisql." + name + ".host", endpoints.listen());
                    all.put("omnisql." + name + ".port", Integer.toString(endpoints.port(port)));
                });
        all.put(PEER_ADDRESS, endpoints.peerAddress());
        all.put("omnisql.node.data-folder", file("node"));
        all.put("omnisql.peer.secret-file", file(MachineFolder.PEER_SECRET));
        all.put("omnisql.admin.token-file", file(MachineFolder.ADMIN_TOKEN));
        all.put("omnisql.bootstrap.password-file", file(MachineFolder.PASSWORD));
        if (isFirst) {
            all.put("omnisql.bootstrap.members", endpoints.peerAddress());
            all.put(MARKER, file(MachineFolder.BOOTSTRAP_MARKER));
        }
        return all;
    }

    private Map<String, String> encryption() {
        Map<String, String> all = new HashMap<>();
        for (String port : List.of("omnisql.sql", "omnisql.peer", "quarkus.http", "quarkus.management")) {
            all.put(port + ".tls-configuration-name", TLS);
        }
        all.put("omnisql.sql.tls-required", "true");
        all.put("quarkus.http.insecure-requests", "disabled");
        all.put("quarkus.http.ssl-port", Integer.toString(endpoints.port(Port.HTTP)));
        all.put("omnisql.authority.folder", folder.path().toString());
        all.put("omnisql.authority.hosts", String.join(",", endpoints.certificateHosts()));
        CertificateFolder files = folder.certificates();
        String prefix = "quarkus.tls." + TLS;
        all.put(prefix + ".key-store.pem.0.cert", files.certificateFile().toString());
        all.put(prefix + ".key-store.pem.0.key", files.keyFile().toString());
        all.put(prefix + ".trust-store.pem.certs", files.authorityFile().toString());
        return all;
    }

    private String file(String name) {
        return folder.path().resolve(name).toString();
    }
}
