package io.omnisql.node.postgres.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CodecTest {

    @ParameterizedTest
    @MethodSource("io.omnisql.node.postgres.protocol.SampleMessages#startup")
    void decodesStartupPackets(FrontendMessage.StartupPacket packet) {
        ByteBuffer body = ByteBuffer.wrap(FrontendEncoder.encode(packet)).position(Integer.BYTES);

        assertThat(FrontendDecoder.UTF_8.startup(body))
                .usingRecursiveComparison()
                .isEqualTo(packet);
    }

    @ParameterizedTest
    @MethodSource("io.omnisql.node.postgres.protocol.SampleMessages#backend")
    void decodesBackendMessages(BackendMessage message) {
        byte[] encoded = BackendEncoder.encode(message);

        var splitter = FrameSplitter.ofBackend(1_000);
        splitter.push(encoded);
        var frame = (Piece.Frame) splitter.next();

        assertThat(frame).isNotNull();
        var decoded = BackendDecoder.UTF_8.decode(frame.type(), frame.body());
        assertThat(decoded).usingRecursiveComparison().isEqualTo(message);
        assertThat(BackendEncoder.encode(decoded)).isEqualTo(encoded);
    }

    @Test
    void encodesASimpleQuery() {
        assertThat(FrontendEncoder.encode(new FrontendMessage.Query("a"))).containsExactly('Q', 0, 0, 0, 6, 'a', 0);
    }

    @Test
    void refusesInvalidUtf8() {
        byte[] malformed = {0, 3, 0, 0, (byte) 0xC3, 0x28, 0};

        assertThatThrownBy(() -> FrontendDecoder.UTF_8.startup(ByteBuffer.wrap(malformed)))
                .isInstanceOfSatisfying(
                        ProtocolViolation.class,
                        violation -> assertThat(violation.sqlState()).isEqualTo(SqlState.CHARACTER_NOT_IN_REPERTOIRE));
    }

    @Test
    void refusesTextWithAZeroByte() {
        assertThatThrownBy(() -> FrontendEncoder.encode(new FrontendMessage.Query("a\0b")))
                .isInstanceOf(ProtocolViolation.class);
    }

    @Test
    void readsTheFieldsOfAnError() {
        var fields =
                ErrorFields.error("22012", "division by zero").withDetail("d").withHint(null);

        assertThat(fields.severity()).isEqualTo("ERROR");
        assertThat(fields.sqlState()).isEqualTo("22012");
        assertThat(fields.message()).isEqualTo("division by zero");
        assertThat(fields.detail()).isEqualTo("d");
        assertThat(fields.hint()).isNull();
    }
}
