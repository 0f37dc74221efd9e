package io.omnisql.postgres.log;

import static io.omnisql.postgres.log.TestLog.parsed;
import static io.omnisql.postgres.log.TestLog.part;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogParserTest {
    private static final String OTHER = part(2, "checkpointer", "LOG", "checkpoint") + part(2, "LOCATION", "there");

    private static Stream<String> parts(List<LogMessage> messages) {
        return messages.stream()
                .flatMap(message -> message.parts().stream())
                .map(part -> part.header().processId() + " " + part.label() + " " + part.text());
    }

    @Test
    void partsOfOneProcessFormAMessage() {
        List<LogMessage> messages =
                parsed(part(1, "ERROR", "01000: bad") + part(1, "STATEMENT", "SELECT\n\t1\n") + OTHER + "of libc\n");

        assertThat(messages).extracting(LogMessage::severity).containsExactly("ERROR", "LOG", "");
        assertThat(parts(messages))
                .containsExactly(
                        "1 ERROR bad",
                        "1 STATEMENT SELECT\n\t1\n",
                        "2 LOG checkpoint",
                        "2 LOCATION there",
                        "  of libc");
    }

    @Test
    void readMayEndAnywhere() {
        String text = part(1, "ERROR", "bad") + part(1, "STATEMENT", "SELECT 1") + OTHER;

        for (int at = 0; at < text.length(); at++) {
            assertThat(parts(parsed(text.substring(0, at), text.substring(at))))
                    .as("at %d", at)
                    .containsExactly("1 ERROR bad", "1 STATEMENT SELECT 1", "2 LOG checkpoint", "2 LOCATION there");
        }
    }

    @Test
    void restOfATornMessageIsNeitherAMessageNorTextWithoutAHeader() {
        String text = part(1, "STATEMENT", "secret\nsecret" + part(3, "postmaster", "FATAL", "secret"));

        for (int at = 1; at < text.length(); at++) {
            List<LogMessage> messages = parsed(text.substring(0, at) + OTHER, text.substring(at), OTHER);

            assertThat(parts(messages).filter(part -> !part.startsWith("1 STATEMENT")))
                    .as("at %d", at)
                    .containsExactly("2 LOG checkpoint", "2 LOCATION there", "2 LOG checkpoint", "2 LOCATION there");
        }
    }

    @Test
    void longMessagesMayBeMixedFromATearUntilThePipeHasRoom() {
        String filler = "x".repeat(2_000);
        String first = part(1, "ERROR", filler + " PASSWORD '").stripTrailing();
        String second = part(3, "ERROR", filler).stripTrailing();
        String rests = "secret'\nrest\n" + part(4, "ERROR", "short");

        assertThat(parsed(first + second, rests, part(5, "ERROR", filler)))
                .filteredOn(message -> !message.mayBeMixed())
                .extracting(message -> message.header().processId())
                .containsExactly("4", "5");
    }

    @Test
    void longPartIsCut() {
        String piece = "x".repeat(50_000);

        List<LogMessage> messages =
                parsed(part(1, "LOG", piece).stripTrailing(), piece, piece, piece, piece + "\n" + OTHER);

        assertThat(messages).hasSize(2);
        assertThat(messages.getFirst().text()).endsWith("x [cut]").hasSizeLessThanOrEqualTo(LogParser.PART_CHARS_MAX);
    }
}
