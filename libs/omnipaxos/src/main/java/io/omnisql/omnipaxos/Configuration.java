package io.omnisql.omnipaxos;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of replicas and their quorum sizes. A reconfiguration replaces it by the next one.
 *
 * @param id the number of the configuration, from 1
 * @param replicas all members in ascending order, without repetition
 * @param quorum the sizes of the two quorums
 * @param metadata information about the replicas for the host, in ASCII; the protocol does not read it
 */
public record Configuration(long id, List<NodeId> replicas, Quorum quorum, String metadata) {
    /** Maximum number of replicas. */
    public static final int REPLICAS_MAX = 64;

    /**
     * Maximum length of the metadata. Nine members with long names fit. The host writes the whole configuration into the
     * first block (4096 bytes) of a log file, so the metadata must be ASCII.
     */
    public static final int METADATA_CHARS_MAX = 3_000;

    private static final int ASCII_MAX = 127;

    public Configuration {
        replicas = replicas.stream().sorted().distinct().toList();
        if (id <= 0) {
            throw new IllegalArgumentException("A configuration id must be positive, but was " + id);
        }
        if (replicas.isEmpty()) {
            throw new IllegalArgumentException("A configuration needs at least one replica");
        }
        if (replicas.size() > REPLICAS_MAX || metadata.length() > METADATA_CHARS_MAX) {
            throw new IllegalArgumentException("A configuration has at most " + REPLICAS_MAX + " replicas and "
                    + METADATA_CHARS_MAX + " characters of metadata");
        }
        if (metadata.chars().anyMatch(character -> character > ASCII_MAX)) {
            throw new IllegalArgumentException("The metadata of a configuration are ASCII");
        }
        quorum.check(replicas.size());
    }

    /** A configuration without metadata. */
    public Configuration(long id, List<NodeId> replicas, Quorum quorum) {
        this(id, replicas, quorum, "");
    }

    /**
     * The replica that starts the first election: the former leader if it stays, else the first replica that stays, else the
     * first one.
     */
    NodeId firstCandidate(Configuration before, @Nullable NodeId leader) {
        if (leader != null && replicas.contains(leader)) {
            return leader;
        }
        return replicas.stream().filter(before.replicas()::contains).findFirst().orElse(replicas.getFirst());
    }

    /** A configuration with majority quorums. */
    public static Configuration ofMajorities(long id, List<NodeId> replicas) {
        return new Configuration(id, replicas, Quorum.majority(replicas.size()));
    }
}
