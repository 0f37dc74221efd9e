package io.omnisql.node.replication.engine;

import io.omnisql.node.postgres.guard.CollationVersions.Collation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The versions of collations that a node has, as the primary tells them to the standbys.
 *
 * @param samples for each library PostgreSQL's letter, and the version of its first collation
 * @param inUse the actual version for each locale in use
 */
record CollationReport(List<String> samples, Map<String, String> inUse) {
    /** Begins the line of a locale in use. */
    private static final String MARK = "#";

    private static final int LOCALES_MAX = 200;

    static CollationReport of(List<String> samples, List<Collation> collations) {
        Map<String, String> inUse = new TreeMap<>();
        for (Collation collation : collations) {
            if (inUse.size() < LOCALES_MAX) {
                inUse.put(printable(collation.locale()), printable(collation.actual()));
            }
        }
        return new CollationReport(samples, inUse);
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    static CollationReport decode(byte[] bytes) {
        List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        Map<String, String> inUse = new TreeMap<>();
        for (String line : lines) {
            int tab = line.indexOf('\t');
            if (line.startsWith(MARK) && tab > 0) {
                inUse.put(line.substring(MARK.length(), tab), line.substring(tab + 1));
            }
        }
        return new CollationReport(
                lines.stream()
                        .filter(line -> !line.isEmpty() && !line.startsWith(MARK))
                        .toList(),
                inUse);
    }

    byte[] encode() {
        return Stream.concat(
                        samples.stream(),
                        inUse.entrySet().stream().map(entry -> MARK + entry.getKey() + "\t" + entry.getValue()))
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** The letters of the libraries whose sample the primary has in another version. */
    String librariesOtherThan(CollationReport primary) {
        return primary.samples.stream()
                .filter(line -> !samples.contains(line))
                .map(line -> line.substring(0, 1))
                .collect(Collectors.joining());
    }

    /** A locale in use that the primary has in another version. */
    Optional<String> localeOtherThan(CollationReport primary) {
        return inUse.entrySet().stream()
                .filter(own -> !primary.inUse
                        .getOrDefault(own.getKey(), own.getValue())
                        .equals(own.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
