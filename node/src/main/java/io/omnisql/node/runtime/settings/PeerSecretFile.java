package io.omnisql.node.runtime.settings;

import io.omnisql.node.cluster.transport.ClusterSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/** The file with the secret that the nodes of a cluster use to authenticate each other. */
public final class PeerSecretFile {
    private static final Logger LOG = Logger.getLogger(PeerSecretFile.class);
    private static final Set<Path> WARNED =
            ConcurrentHashMap.newKeySet(); // The node reads its file again for each discovery.
    private static final String KEY = "omnisql.peer.secret-file";
    private static final long BYTES_MAX = 4L * ClusterSecret.CHARS_MAX; // In UTF-8, with white space around it.

    /** A byte order mark, a byte that is not UTF-8, or a part of UTF-16 or CRLF. */
    private static final Pattern TRACE_OF_EDITOR = Pattern.compile("[\uFEFF\uFFFD\0\r]");

    private PeerSecretFile() {}

    /** Reads the secret. Throws {@link IllegalArgumentException}, without the text, if it is unreadable, public or invalid. */
    public static ClusterSecret read(Path file) {
        try {
            if (isOpenToAll(file)) {
                throw new IllegalArgumentException(KEY + ": every user of this machine may read " + file
                        + "; let only the node read it (chmod 600)");
            }
            if (Files.size(file) > BYTES_MAX) {
                throw new IllegalArgumentException(KEY + ": " + file + " has more than " + BYTES_MAX + " bytes");
            }
            return secret(text(file));
        } catch (IOException e) {
            throw new IllegalArgumentException(KEY + ": " + file + " cannot be read: " + e, e);
        }
    }

    /** Unlike in a text file, no byte is refused and a byte order mark counts: running peers have derived their key in this way. */
    private static String text(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
        if (TRACE_OF_EDITOR.matcher(text).find() && WARNED.add(file)) {
            LOG.warnf(
                    "%s: %s has a byte order mark or several lines with CRLF, or is not UTF-8. That counts as part of the secret, so"
                            + " every node needs an exact copy of this file",
                    KEY, file);
        }
        return text;
    }

    private static ClusterSecret secret(String text) {
        try {
            return new ClusterSecret(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(KEY + ": " + e.getMessage(), e);
        }
    }

    private static boolean isOpenToAll(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view != null && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ);
    }
}
