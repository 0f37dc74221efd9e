package io.omnisql.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.admin.join.Credentials;
import io.omnisql.base.file.DurableFile;
import io.omnisql.certificates.CertificateFolder;
import io.omnisql.certificates.CertificateReader;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder with the settings, secrets and data of this machine's member. The file {@code unfinished} is written first and deleted
 * last, and the settings are written after the secrets. So a command that was interrupted at any point can be repeated.
 */
public record MachineFolder(Path path) {
    /** The folder of the systemd service; {@code install.sh} knows it too. */
    public static final MachineFolder OF_SERVICE = new MachineFolder(Path.of("/var/lib/omnisql/member"));

    static final String PASSWORD = "password";
    static final String PEER_SECRET = "peer-secret";
    static final String ADMIN_TOKEN = "admin-token";
    static final String BOOTSTRAP_MARKER = "new-cluster";
    private static final String UNFINISHED = "unfinished";

    public MachineFolder {
        path = path.toAbsolutePath().normalize();
    }

    /** The given folder, or else that of the user or of the service, if {@code init} or {@code join} has created it. */
    public static Optional<MachineFolder> find(Installation installation, @Nullable Path given) {
        Stream<Path> places = given == null ? Stream.of(installation.member(), OF_SERVICE.path) : Stream.of(given);
        return places.map(MachineFolder::new)
                .filter(folder -> folder.hasSettings() && folder.settings().hasOwnAuthority())
                .findFirst();
    }

    /** The file with the node's settings. */
    public Path settingsFile() {
        return path.resolve(NodeSettings.FILE);
    }

    /** Fails unless this user owns the folder. Another user would create files that the node cannot open later. */
    public void checkOwner() {
        try {
            UserPrincipal owner = Files.getOwner(path);
            if (!owner.equals(Files.getOwner(Path.of("/proc/self")))) {
                throw new Failure(
                        ExitCode.USAGE, "Run this command as the user " + owner.getName() + ", who owns " + path);
            }
        } catch (IOException e) {
            throw Failure.cannot("read " + path, e);
        }
    }

    boolean hasSettings() {
        return Files.exists(settingsFile());
    }

    NodeSettings settings() {
        return NodeSettings.of(settingsFile(), Map.of());
    }

    CertificateFolder certificates() {
        return new CertificateFolder(path);
    }

    String fingerprint() {
        try {
            return CertificateReader.fingerprint(certificates().authority().certificate());
        } catch (IOException e) {
            throw Failure.cannot("read the certificate authority in " + path, e);
        }
    }

    boolean isUnfinished() {
        return Files.exists(path.resolve(UNFINISHED));
    }

    /** Fails unless the folder is missing, empty or unfinished. */
    void checkAvailable() {
        if (!Files.exists(path) || isUnfinished()) {
            return;
        }
        if (hasSettings()) {
            throw new Failure(
                    ExitCode.USAGE,
                    path
                            + " has a node already. 'omnisql status' shows it, and 'omnisql token' admits another machine.\n"
                            + "If you ran 'init' here by mistake, run 'omnisql stop' and delete that folder, with its database");
        }
        try (Stream<Path> files = Files.list(path)) {
            if (files.anyMatch(file -> !file.endsWith("lost+found") && !file.endsWith(UNFINISHED + ".tmp"))) {
                throw new Failure(ExitCode.USAGE, path + " is not empty. Choose a new folder with --data");
            }
        } catch (IOException e) {
            throw Failure.cannot("read the folder " + path, e);
        }
    }

    /** Creates the folder if necessary. Returns a random id that stays the same until {@link #finish}. */
    UUID begin() {
        try {
            if (!isUnfinished()) {
                Files.setPosixFilePermissions(
                        Files.createDirectories(path), PosixFilePermissions.fromString("rwx------"));
                write(UNFINISHED, UUID.randomUUID().toString());
            }
            return UUID.nameUUIDFromBytes(Files.readAllBytes(path.resolve(UNFINISHED)));
        } catch (IOException e) {
            throw Failure.cannot("create " + path, e);
        }
    }

    void store(Credentials credentials, List<String> hosts) {
        try {
            certificates()
                    .create(
                            KeyedCertificate.of(credentials.authority(), credentials.authorityKey()),
                            hosts,
                            Instant.now());
        } catch (IOException e) {
            throw Failure.cannot("write the certificates in " + path, e);
        } catch (InvalidCertificateException e) {
            throw new Failure(ExitCode.FAILED, "The cluster's certificate authority cannot be used: " + e.getMessage());
        }
        write(PASSWORD, credentials.password());
        write(PEER_SECRET, credentials.peerSecret());
        write(ADMIN_TOKEN, credentials.adminToken());
    }

    String read(String name) {
        return TextFiles.read(path.resolve(name));
    }

    void write(String name, String text) {
        Path file = path.resolve(name);
        try {
            DurableFile.write(file, text.getBytes(UTF_8));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException e) {
            throw Failure.cannot("write " + file, e);
        }
    }

    void finish() {
        try {
            DurableFile.delete(path.resolve(UNFINISHED));
        } catch (IOException e) {
            throw Failure.cannot("write to " + path, e);
        }
    }
}
