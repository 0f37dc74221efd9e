package io.omnisql.node.cluster.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.cluster.transport.PeerCalls.Kind;
import io.omnisql.node.cluster.transport.PeerCalls.Marker;
import io.omnisql.omnipaxos.NodeId;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class CallDispatcherTest {
    private final CallDispatcher dispatcher = new CallDispatcher((_, _, _) -> reply("default"));

    private static CompletionStage<byte[]> reply(String text) {
        return CompletableFuture.completedFuture(text.getBytes(US_ASCII));
    }

    private String ask(Kind kind, String payload) {
        CompletionStage<byte[]> answer = dispatcher.handle(new NodeId(1), kind, payload.getBytes(US_ASCII));
        return new String(answer.toCompletableFuture().join(), US_ASCII);
    }

    @Test
    void eachMarkerHasItsOwnFixedByte() {
        assertThat(Arrays.stream(Marker.values()).map(marker -> marker + "=" + marker.code()))
                .containsExactly(
                        "CONSOLE_REPORT=1",
                        "BACKUP=2",
                        "DAMAGE=3",
                        "CLAIMS=67",
                        "INSIGHTS=73",
                        "LIMIT=76",
                        "PREWARM=80",
                        "ALL_SESSIONS=83",
                        "OWN_SESSIONS=115");
    }

    @Test
    void requestReachesTheHandlerOfItsMarker() {
        for (Marker marker : Marker.values()) {
            dispatcher.register(marker, (_, payload) -> reply(marker + " " + new String(payload, US_ASCII)));
        }

        for (Marker marker : Marker.values()) {
            String payload = new String(marker.prefix("body".getBytes(US_ASCII)), US_ASCII);
            assertThat(ask(Kind.PROGRESS, payload)).isEqualTo(marker + " " + payload);
            assertThat(ask(Kind.HAND_OVER, payload)).isEqualTo("default");
        }
        assertThat(ask(Kind.PROGRESS, "")).isEqualTo("default");
    }

    @Test
    void unknownAbsentAndDecliningFeaturesFallBackToTheConsoleAndThenToTheDefault() {
        dispatcher.register(Marker.INSIGHTS, (_, _) -> null);
        for (String payload : new String[] {"?", "\2{}", "I{}"}) {
            dispatcher.register(Marker.CONSOLE_REPORT, (_, _) -> reply("console"));
            assertThat(ask(Kind.PROGRESS, payload)).isEqualTo("console");

            dispatcher.register(Marker.CONSOLE_REPORT, (_, _) -> null);
            assertThat(ask(Kind.PROGRESS, payload)).isEqualTo("default");
        }
    }
}
