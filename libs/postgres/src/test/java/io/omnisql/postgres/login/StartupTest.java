package io.omnisql.postgres.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartupTest {
    private static ClientSettings settings(String options) {
        var defaults = ClientSettings.defaults(ReadLevel.LEADER, Duration.ofSeconds(1));
        return Startup.of(Map.of("user", "ana", "options", options), defaults).settings();
    }

    @Test
    void optionsAreSplitAtWhiteSpaceThatIsNotEscaped() {
        ClientSettings settings = settings(" -c\tomnisql.idempotency_key=a\\ b\\\\  --omnisql.read-level=local\n\\");

        assertThat(settings.idempotencyKey()).isEqualTo("a b\\");
        assertThat(settings.readLevel()).isEqualTo(ReadLevel.LOCAL);
    }

    @Test
    void optionMayFillTheWholePacket() {
        assertThat(settings("--app.note=" + "x\\ ".repeat(3_300) + " -comnisql.not_before=7")
                        .notBefore())
                .isEqualTo(7);
    }
}
