package io.omnisql.postgres.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnisql.postgres.protocol.BackendMessage.Column;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodecTest {
    private static final StartupMessage STARTUP = new StartupMessage(
            StartupPacket.VERSION, Map.of("user", "änne", "database", "", "options", "-c omnisql.read_level=local"));

    private static StartupPacket decode(Buffer packet) {
        return StartupPacket.decode(packet.slice(Integer.BYTES, packet.length()));
    }

    private static Buffer packet(int code, String content) {
        return Buffer.buffer().appendInt(0).appendInt(code).appendString(content, "ISO-8859-1");
    }

    @Test
    void decodesStartupPackets() {
        assertThat(decode(STARTUP.encode())).isEqualTo(STARTUP);
        assertThat(decode(new CancelKey(7, -9).request())).isEqualTo(new CancelKey(7, -9));
        assertThat(decode(packet((1234 << 16) | 5679, ""))).isEqualTo(new StartupPacket.SslRequest());
        assertThat(decode(packet((1234 << 16) | 5680, ""))).isEqualTo(new StartupPacket.GssRequest());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "user", "user|", "user|ana", "user|ana|", "user|ana|||", "user|ana||x", "|user|ana||"})
    void refusesMalformedParameters(String content) {
        assertThatThrownBy(() -> decode(packet(StartupPacket.VERSION, content.replace('|', '\0'))))
                .isInstanceOf(ProtocolViolation.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {5678, 5679, 5680, 1})
    void refusesRequestsOfAnotherLength(int minor) {
        assertThatThrownBy(() -> decode(packet((1234 << 16) | minor, "abc"))).isInstanceOf(ProtocolViolation.class);
    }

    @Test
    void refusesInvalidUtf8() {
        assertThatThrownBy(() -> decode(packet(StartupPacket.VERSION, "user\0Ã(\0\0")))
                .hasMessageStartingWith(SqlState.CHARACTER_NOT_IN_REPERTOIRE);
    }

    @Test
    void damagedStartupPacketIsDecodedOrRefusedWithAnErrorForTheClient() {
        for (int seed = 0; seed < 2_000; seed++) {
            var random = new Random(seed);
            Buffer whole = random.nextBoolean() ? STARTUP.encode() : new CancelKey(1, 2).request();
            Buffer damaged = whole.getBuffer(0, random.nextInt(2 * Integer.BYTES, whole.length() + 1));
            damaged.setByte(random.nextInt(damaged.length()), (byte) random.nextInt());

            Throwable thrown = catchThrowable(() -> decode(damaged));

            assertThat(thrown == null || thrown instanceof SqlFailure)
                    .as("seed %d: %s", seed, thrown)
                    .isTrue();
        }
    }

    @Test
    void encodesASimpleQuery() {
        assertThat(FrontendMessage.query("a").getBytes()).containsExactly('Q', 0, 0, 0, 6, 'a', 0);
    }

    @Test
    void refusesTextWithAZeroByte() {
        assertThatThrownBy(() -> FrontendMessage.query("a\0b")).isInstanceOf(ProtocolViolation.class);
    }

    @Test
    void readsTheFieldsOfAnError() {
        var error = new SqlError("22012", "division by zéro", "d", null);

        assertThat(BackendMessage.toError(BackendMessage.error(error))).isEqualTo(error);
        assertThat(ErrorFields.of(BackendMessage.warning(error)).severity()).isEqualTo("WARNING");
    }

    @Test
    void readsNullAndEmptyValues() {
        Buffer row = Messages.begin('D')
                .appendUnsignedShort(3)
                .appendInt(2)
                .appendString("ä")
                .appendInt(-1)
                .appendInt(0);

        assertThat(BackendMessage.texts(Messages.end(row))).containsExactly("ä", null, "");
    }

    @Test
    void readsColumnsAndChangesTheirFormat() {
        Buffer description = Messages.begin('T').appendUnsignedShort(2);
        for (String name : List.of("größe", "")) {
            description.appendString(name + '\0').appendInt(16_385).appendUnsignedShort(2);
            description.appendInt(23).appendUnsignedShort(4).appendInt(-1).appendUnsignedShort(1);
        }

        assertThat(BackendMessage.columns(Messages.end(description)))
                .containsExactly(new Column("größe", 16_385, 2, 23, 4, -1, 1), new Column("", 16_385, 2, 23, 4, -1, 1));
        assertThat(BackendMessage.columns(BackendMessage.inTextFormat(description)))
                .containsExactly(new Column("größe", 16_385, 2, 23, 4, -1, 0), new Column("", 16_385, 2, 23, 4, -1, 0));
    }
}
