package io.omnisql.node.runtime.settings;

import io.smallrye.config.SmallRyeConfig;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** The secrets and certificates that settings name, and that a node reads only at its start. */
final class StartFiles {
    private static final Set<String> SECRETS =
            Set.of("omnisql.peer.secret-file", "omnisql.sql.router-secret-file", "omnisql.backup.age-identity-file");
    private static final Pattern OF_TLS =
            Pattern.compile("(quarkus\\.tls\\.(?:.+\\.)?)(?:key|trust)-store\\..*\\.(?:certs?|key|path)");
    private static final int BYTES_MAX = 1 << 20;
    private static final long UNREADABLE = -1;

    private final Map<String, Content> atStart = new TreeMap<>();

    private record Content(List<String> paths, List<Long> checksums) {
        static Content of(List<String> paths) {
            return new Content(paths, paths.stream().map(StartFiles::checksum).toList());
        }
    }

    /** Reads the files. */
    StartFiles(SmallRyeConfig started) {
        for (String key : started.getPropertyNames()) {
            Matcher tls = OF_TLS.matcher(key);
            boolean isReadOnce = tls.matches()
                    ? started.getOptionalValue(tls.group(1) + "reload-period", String.class)
                            .isEmpty()
                    : SECRETS.contains(key);
            if (isReadOnce) {
                started.getOptionalValue(key, String.class)
                        .map(value -> key.endsWith(".certs") ? started.getValues(key, String.class) : List.of(value))
                        .ifPresent(paths -> atStart.put(key, Content.of(paths)));
            }
        }
    }

    /** The keys whose files have another content now, or are gone. Blocks on the disk. */
    Stream<String> changed() {
        return atStart.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(Content.of(entry.getValue().paths)))
                .map(Map.Entry::getKey);
    }

    private static long checksum(String path) {
        if (!new File(path).isFile()) { // A pipe would block.
            return UNREADABLE;
        }
        try (InputStream in = new FileInputStream(path)) {
            var sum = new CRC32();
            sum.update(in.readNBytes(BYTES_MAX));
            return sum.getValue();
        } catch (IOException countsAsAChange) {
            return UNREADABLE;
        }
    }
}
