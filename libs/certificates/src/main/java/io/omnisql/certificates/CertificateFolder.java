package io.omnisql.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.base.file.DurableFile;
import io.omnisql.base.file.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The certificate authority of a cluster and the certificate of one node, as PEM files. Only its owner may be able to enter the folder.
 */
public record CertificateFolder(Path path) {
    private static final String NAME = "omnisql";
    /** Clients keep a copy of the authority, which no node can renew for them. */
    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(36_500);

    private static final Duration NODE_LIFETIME = Duration.ofDays(90);
    private static final Duration CLOCK_SKEW_MAX = Duration.ofDays(1);

    /** Issues the authority of a new cluster. */
    public static KeyedCertificate newAuthority(Instant now) {
        return new CertificateIssuer().authority(NAME, lifetime(now, AUTHORITY_LIFETIME));
    }

    /** The file that nodes and clients trust. */
    public Path authorityFile() {
        return path.resolve("ca.crt");
    }

    /** The node's certificate, followed by that of the authority. */
    public Path certificateFile() {
        return path.resolve("node.crt");
    }

    /** The node's key. */
    public Path keyFile() {
        return path.resolve("node.key");
    }

    /** Stores the authority, and issues a certificate with a new key for these DNS names and IP addresses. */
    public void create(KeyedCertificate authority, List<String> hosts, Instant now) throws IOException {
        write(authorityFile(), Pem.text(authority.chain()));
        write(authorityKeyFile(), Pem.text(authority.key()));
        KeyedCertificate issued =
                new CertificateIssuer().certificate(authority, NAME, hosts, lifetime(now, NODE_LIFETIME));
        write(keyFile(), Pem.text(issued.key()));
        writeChain(issued, authority);
    }

    /** Reads the authority with its key. */
    public KeyedCertificate authority() throws IOException {
        return read(authorityFile(), authorityKeyFile());
    }

    /**
     * Replaces the node's certificate if it is due, or has other hosts or another authority, and returns whether it did. The key stays,
     * so that neither a crash nor a concurrent reader can find a key that does not match.
     */
    public boolean renew(List<String> hosts, Instant now) throws IOException {
        KeyedCertificate authority = authority();
        KeyedCertificate own = read(certificateFile(), keyFile());
        Lifetime lifetime = CertificateReader.lifetime(own.certificate());
        if (!lifetime.isDue(now)
                && !lifetime.isOutside(now)
                && own.chain().contains(authority.certificate())
                && CertificateIssuer.isFor(own.certificate(), hosts)) {
            return false;
        }
        var pair = new KeyPair(own.certificate().getPublicKey(), own.key());
        writeChain(
                new CertificateIssuer().certificate(authority, NAME, hosts, lifetime(now, NODE_LIFETIME), pair),
                authority);
        return true;
    }

    /** A machine that joins knows only the fingerprint of the authority, so the node must present it. */
    private void writeChain(KeyedCertificate issued, KeyedCertificate authority) throws IOException {
        write(certificateFile(), Pem.text(List.of(issued.certificate(), authority.certificate())));
    }

    private Path authorityKeyFile() {
        return path.resolve("ca.key");
    }

    private static Lifetime lifetime(Instant now, Duration length) {
        return Lifetime.of(now.minus(CLOCK_SKEW_MAX), length);
    }

    private static KeyedCertificate read(Path certificate, Path key) throws IOException {
        try {
            return KeyedCertificate.of(TextFile.read(certificate), TextFile.read(key));
        } catch (InvalidCertificateException e) {
            throw new IOException(certificate + " or " + key + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static void write(Path file, String text) throws IOException {
        DurableFile.write(file, text.getBytes(UTF_8));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
}
