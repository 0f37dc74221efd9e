package io.omnisql.node.repair;

import io.omnisql.node.codec.ByteReader;
import io.omnisql.node.codec.ByteWriter;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The checksums of one node's tables at one slot of the log.
 *
 * @param byTable by qualified name; lacks the tables that the node could not read
 */
record TableChecksums(long slot, Map<String, Long> byTable) {
    /** Before the first comparison. */
    static final TableChecksums NONE = new TableChecksums(-1, Map.of());

    static final int TABLES_MAX = 20_000;

    /** Enough for so many tables with the longest names. */
    private static final int ENCODED_BYTES_MAX = 6 << 20;

    TableChecksums {
        byTable = Map.copyOf(byTable);
    }

    /** The sorted names of the tables that both nodes have read and that differ. */
    List<String> differences(TableChecksums other) {
        return byTable.keySet().stream()
                .filter(table -> other.byTable.containsKey(table) && !hasSame(table, other))
                .sorted()
                .toList();
    }

    private boolean hasSame(String table, TableChecksums other) {
        return Objects.equals(byTable.get(table), other.byTable.get(table));
    }

    /**
     * Returns a table in which this node differs from a majority of the members. The nodes of that majority must also agree on all other
     * tables: otherwise every node could be outvoted in another table, and all would leave service.
     *
     * @param peers the checksums of the members that have answered
     * @param members the number of all members
     */
    Optional<String> outvotedTable(Collection<TableChecksums> peers, int members) {
        for (TableChecksums reference : peers) {
            List<TableChecksums> agreeing = peers.stream()
                    .filter(peer -> peer.differences(reference).isEmpty())
                    .toList();
            for (String table : differences(reference)) {
                if (2
                                * agreeing.stream()
                                        .filter(peer -> peer.hasSame(table, reference))
                                        .count()
                        > members) {
                    return Optional.of(table);
                }
            }
        }
        return Optional.empty();
    }

    byte[] encode() {
        var out = new ByteWriter(ENCODED_BYTES_MAX, IllegalStateException::new);
        out.writeLong(slot);
        out.writeInt(byTable.size());
        byTable.forEach((table, checksum) -> {
            out.writeText(table);
            out.writeLong(checksum);
        });
        return out.toByteArray();
    }

    /** Throws {@link IllegalArgumentException} if the bytes are malformed. */
    static TableChecksums decode(byte[] bytes) {
        var in = new ByteReader(bytes, IllegalArgumentException::new);
        long slot = in.readLong();
        Map<String, Long> byTable = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            byTable.put(in.readText(), in.readLong());
        }
        return new TableChecksums(slot, byTable);
    }
}
