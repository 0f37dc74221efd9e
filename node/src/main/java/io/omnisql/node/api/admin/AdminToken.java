package io.omnisql.node.api.admin;

import io.omnisql.base.file.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The token that callers of the admin API must send. The file is read for each request, so a new token takes effect at once. */
final class AdminToken {
    private static final Logger LOG = Logger.getLogger(AdminToken.class);
    private static final String HEADER = "Authorization: ";
    static final String SCHEME = "Bearer ";
    private static final int FILE_BYTES_MAX = 4096;
    private static final int TOKEN_BYTES = 32;
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path file;

    /** Anybody can send requests, so each failure is logged once. */
    private final AtomicReference<String> loggedCause = new AtomicReference<>("");

    /** The file contains only the token, or the whole header {@code Authorization: Bearer TOKEN}, which {@code curl -H @FILE} accepts. */
    AdminToken(Path file) {
        this.file = file;
    }

    /** Uses the token in this file. If the file does not exist, creates it with a new token; only its owner can read it. */
    static AdminToken generated(Path file) throws IOException {
        if (!Files.exists(file)) {
            byte[] token = new byte[TOKEN_BYTES];
            new SecureRandom().nextBytes(token);
            Path folder = Files.createDirectories(file.toAbsolutePath().getParent());
            Path fresh = Files.createTempFile(folder, "admin-", ".new", OWNER_ONLY);
            Files.writeString(fresh, HEADER + SCHEME + HexFormat.of().formatHex(token) + "\n");
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return new AdminToken(file);
    }

    /** Returns why a caller with this Authorization header is refused; null when the token is correct. Blocks on the disk. */
    @Nullable
    String refusal(@Nullable String authorization) {
        if (authorization == null || !authorization.startsWith(SCHEME)) {
            return "a bearer token is needed";
        }
        // A header arrives with one character for each byte. A script that copies it from a file also copies the byte
        // order mark.
        byte[] sent = authorization.substring(SCHEME.length()).getBytes(StandardCharsets.ISO_8859_1);
        byte[] shown = new String(sent, StandardCharsets.UTF_8)
                .replace("\uFEFF", "")
                .strip()
                .getBytes(StandardCharsets.UTF_8);
        try {
            byte[] token = token();
            boolean isRight = token.length > 0 && MessageDigest.isEqual(token, shown);
            return isRight ? null : "the token is wrong";
        } catch (IOException e) {
            if (!e.toString().equals(loggedCause.getAndSet(e.toString()))) {
                LOG.errorf("The admin token cannot be read: cause=%s", e.toString());
            }
            return "the token cannot be read on this node; its log has the cause";
        }
    }

    private byte[] token() throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException(file + " is too long for a token");
        }
        String text = TextFile.read(file).strip();
        String header = HEADER + SCHEME;
        return (text.startsWith(header) ? text.substring(header.length()) : text).getBytes(StandardCharsets.UTF_8);
    }
}
