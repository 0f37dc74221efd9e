package io.omnisql.node.repair;

import io.omnisql.node.codec.ByteReader;
import io.omnisql.node.codec.ByteWriter;
import io.omnisql.omnipaxos.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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

    /** Whether nothing differs, and both nodes have read the rows of at least one common table. */
    boolean confirms(TableChecksums other) {
        return differences(other).isEmpty()
                && byTable.keySet().stream()
                        .anyMatch(table -> !table.equals(TableScan.TABLE_LIST) && hasSame(table, other));
    }

    /** Members that agree with each other, and a table in which they differ from this node. */
    record Majority(List<NodeId> members, String table) {}

    /**
     * Returns the majority that differs from this node, or null. Its members must also agree on all other tables: otherwise every node
     * could be outvoted in another table, and all would leave service.
     *
     * @param members the number of all members, including those that have not answered
     */
    @Nullable
    Majority outvotedBy(Map<NodeId, TableChecksums> answers, int members) {
        for (TableChecksums reference : answers.values()) {
            var agreeing = answers.entrySet().stream()
                    .filter(answer -> answer.getValue().differences(reference).isEmpty())
                    .toList();
            for (String table : differences(reference)) {
                List<NodeId> voters = agreeing.stream()
                        .filter(answer -> answer.getValue().hasSame(table, reference))
                        .map(Map.Entry::getKey)
                        .toList();
                if (2 * voters.size() > members) {
                    return new Majority(voters, table);
                }
            }
        }
        return null;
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
