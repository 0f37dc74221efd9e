package io.omnisql.node.restore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveSenderTest {
    /** The archive's objects begin and end with records, so at any multiple of eight bytes. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a short object goes whole           | 0xD038020 | 0xD03A128 | 0xD03A128
            a long one is cut between two pages | 0xD038020 | 0xD200008 | 0xD040000
            so is its next part                 | 0xD040000 | 0xD200008 | 0xD060000
            its last part ends with its record  | 0xD200000 | 0xD200008 | 0xD200008
            """)
    void messageSplitsNoRecordWithinAPage(String situation, long start, long endOfObject, long end) {
        assertThat(ArchiveSender.messageEnd(start, endOfObject)).as(situation).isEqualTo(end);
    }
}
