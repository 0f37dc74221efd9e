package io.omnisql.node.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.cluster.transport.MutualAuthentication.NotAuthenticatedException;
import io.omnisql.node.cluster.transport.MutualAuthentication.Side;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

class MutualAuthenticationTest {
    private static final ClusterSecret SECRET = new ClusterSecret("0123456789abcdef0123456789abcdef");
    private static final int KIND = 7;
    private static final Buffer REQUEST = Buffer.buffer("I am node 2, are you node 1?");
    private static final Buffer ANSWER = Buffer.buffer("I am node 1, and you are node 2.");

    private final MutualAuthentication dialling = new MutualAuthentication(SECRET, "test", Side.DIALLING);
    private final MutualAuthentication accepting = new MutualAuthentication(SECRET, "test", Side.ACCEPTING);

    private static void exchangeNonces(MutualAuthentication one, MutualAuthentication other)
            throws NotAuthenticatedException {
        one.challenged(other.nonce());
        other.challenged(one.nonce());
    }

    @Test
    void bothSidesReadAuthenticatedPayloads() throws NotAuthenticatedException {
        exchangeNonces(dialling, accepting);

        assertThat(accepting.open(KIND, dialling.seal(KIND, REQUEST))).isEqualTo(REQUEST);
        assertThat(dialling.open(KIND, accepting.seal(KIND, ANSWER))).isEqualTo(ANSWER);
    }

    @Test
    void anotherSecretIsRefused() throws NotAuthenticatedException {
        var other =
                new MutualAuthentication(new ClusterSecret("0123456789abcdef0123456789abcdeF"), "test", Side.DIALLING);
        exchangeNonces(other, accepting);

        assertThatThrownBy(() -> accepting.open(KIND, other.seal(KIND, REQUEST)))
                .isInstanceOf(NotAuthenticatedException.class);
    }

    @Test
    void proofForAnotherPortIsRefused() throws NotAuthenticatedException {
        var elsewhere = new MutualAuthentication(SECRET, "another test", Side.DIALLING);
        exchangeNonces(elsewhere, accepting);

        assertThatThrownBy(() -> accepting.open(KIND, elsewhere.seal(KIND, REQUEST)))
                .isInstanceOf(NotAuthenticatedException.class);
    }

    @Test
    void proofIsValidForOneConnectionPayloadAndKindOnly() throws NotAuthenticatedException {
        // given
        exchangeNonces(dialling, accepting);
        Buffer sealed = dialling.seal(KIND, REQUEST);
        var next = new MutualAuthentication(SECRET, "test", Side.ACCEPTING);
        next.challenged(dialling.nonce());

        // then
        assertThatThrownBy(() -> next.open(KIND, sealed)).as("replayed").isInstanceOf(NotAuthenticatedException.class);
        assertThatThrownBy(() -> accepting.open(KIND, sealed.copy().setByte(10, (byte) '3')))
                .as("another node's name")
                .isInstanceOf(NotAuthenticatedException.class);
        assertThatThrownBy(() -> accepting.open(KIND + 1, sealed)).isInstanceOf(NotAuthenticatedException.class);
        assertThat(accepting.open(KIND, sealed)).isEqualTo(REQUEST);
    }

    @Test
    void reflectedProofIsRefused() throws NotAuthenticatedException {
        // given a peer that sends everything back
        dialling.challenged(dialling.nonce());
        Buffer sealed = dialling.seal(KIND, REQUEST);

        // then
        assertThatThrownBy(() -> dialling.open(KIND, sealed)).isInstanceOf(NotAuthenticatedException.class);
    }

    @Test
    void proofsOutOfOrderAreRefused() throws NotAuthenticatedException {
        assertThatThrownBy(() -> dialling.seal(KIND, REQUEST)).isInstanceOf(NotAuthenticatedException.class);
        exchangeNonces(dialling, accepting);
        assertThatThrownBy(() -> accepting.seal(KIND, ANSWER)).isInstanceOf(NotAuthenticatedException.class);
        assertThatThrownBy(() -> accepting.challenged(dialling.nonce())).isInstanceOf(NotAuthenticatedException.class);
        assertThatThrownBy(() -> accepting.open(KIND, Buffer.buffer("short")))
                .isInstanceOf(NotAuthenticatedException.class);
    }

    @Test
    void shortSecretIsRefusedAndNoSecretIsPrinted() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ClusterSecret("correct horse"))
                .withMessageNotContaining("horse");
        assertThat(SECRET.toString()).doesNotContain("0123");
    }
}
