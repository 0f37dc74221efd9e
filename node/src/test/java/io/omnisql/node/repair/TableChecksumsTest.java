package io.omnisql.node.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.NodeId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableChecksumsTest {
    /** Each word is a node, this node first. Its digits are the checksums of the tables a and b; a dash is a table that was not read. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all are equal,                         11 11 11,       3, ''",
        "this node differs,                     12 11 11,       3, b",
        "a peer differs,                        11 12 11,       3, ''",
        "one peer is no majority,               12 11,          3, ''",
        "a table that was not read has no vote, 12 11 1-,       3, ''",
        "this node has not read the table,      1- 11 11,       3, ''",
        "all nodes differ,                      11 12 13,       3, ''",
        "the peers differ in another table,     21 12 11,       3, ''",
        "two of four are no majority,           12 12 11 11,    4, ''",
        "three of five are a majority,          21 21 11 11 11, 5, a"
    })
    void onlyAMajorityThatAgreesOutvotesANode(String name, String nodes, int members, String table) {
        List<TableChecksums> all = Arrays.stream(nodes.split(" "))
                .map(TableChecksumsTest::received)
                .toList();

        Map<NodeId, TableChecksums> answers = new HashMap<>();
        all.forEach(answer -> answers.put(new NodeId(answers.size() + 1L), answer));

        TableChecksums.Majority majority = all.getFirst().outvotedBy(answers, members);

        assertThat(majority == null ? "" : majority.table()).isEqualTo(table);
    }

    private static TableChecksums received(String word) {
        var checksums = new HashMap<>(Map.of("a", (long) word.charAt(0), "b", (long) word.charAt(1)));
        checksums.values().removeIf(checksum -> checksum == '-');
        return TableChecksums.decode(new TableChecksums(7, checksums).encode());
    }
}
