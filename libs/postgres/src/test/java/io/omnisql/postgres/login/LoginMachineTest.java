package io.omnisql.postgres.login;

import static com.ongres.scram.common.ScramMechanism.SCRAM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.StringPreparation;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.login.LoginMachine.Output;
import io.omnisql.postgres.login.LoginMachine.TlsMode;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.protocol.StartupPacket.SslRequest;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.postgres.scram.ScramVerifier;
import io.vertx.core.buffer.Buffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoginMachineTest {
    private static final ClientNetwork NETWORK = ClientNetwork.of("127.0.0.1");
    private static final ScramVerifier VERIFIER = ScramVerifier.of("right", new byte[16]);
    private static final byte[] RIGHT_KEY = ScramFunctions.clientKey(
            SCRAM_SHA_256,
            ScramFunctions.saltedPassword(
                    SCRAM_SHA_256,
                    StringPreparation.NO_PREPARATION,
                    "right".toCharArray(),
                    VERIFIER.salt(),
                    VERIFIER.iterations()));
    private static final byte[] WRONG_KEY = new byte[32];
    private static final String FIRST = "n=,r=nonce";
    private static final TlsMode REQUIRED = new TlsMode.Required(SqlError.of("28000", "use TLS"));
    private static final Output NOTHING = new Output(Buffer.buffer(), new LoginAction.Wait());

    private final PasswordAttempts attempts = new PasswordAttempts();

    private LoginMachine machine(TlsMode tls) {
        return new LoginMachine(tls, attempts, NETWORK);
    }

    private static Buffer startup(String role) {
        return new StartupMessage(StartupPacket.VERSION, Map.of("user", role)).encode();
    }

    private LoginMachine started(String role) {
        LoginMachine login = machine(new TlsMode.Offered());
        assertThat(login.received(startup(role), false).action()).isInstanceOf(LoginAction.Check.class);
        return login;
    }

    private static Buffer firstMessage() {
        return Messages.message(
                'p',
                Buffer.buffer("SCRAM-SHA-256\0").appendInt(FIRST.length() + 3).appendString("n,," + FIRST));
    }

    /** Runs SCRAM up to the client's last message, and returns that. */
    private static Buffer proof(LoginMachine login, byte[] clientKey) {
        assertThat(login.challenge(VERIFIER).answer()).isEqualTo(ScramExchange.REQUEST);
        String challenge = data(login.received(firstMessage(), false));
        String last = "c=biws," + challenge.split(",", 2)[0];
        byte[] signature = ScramFunctions.clientSignature(
                SCRAM_SHA_256, VERIFIER.storedKey(), FIRST + "," + challenge + "," + last);
        String proof = Base64.getEncoder().encodeToString(ScramFunctions.clientProof(clientKey, signature));
        return Messages.message('p', Buffer.buffer(last + ",p=" + proof));
    }

    private static String data(Output output) {
        return Messages.text(output.answer(), Frames.HEADER_BYTES + Integer.BYTES);
    }

    private static void assertRefused(Output output, String start) {
        assertThat(output.action())
                .isInstanceOfSatisfying(
                        LoginAction.Refuse.class,
                        refusal -> assertThat(new SqlFailure(refusal.error())).hasMessageStartingWith(start));
    }

    private static Output byteByByte(LoginMachine login, Buffer bytes) {
        int last = bytes.length() - 1;
        for (int i = 0; i < last; i++) {
            assertThat(login.received(bytes.getBuffer(i, i + 1), false)).isEqualTo(NOTHING);
        }
        return login.received(bytes.getBuffer(last, last + 1), false);
    }

    @Test
    void rightPasswordOpensTheSessionWithTheBytesThatFollow() {
        LoginMachine login = started("ana");
        Buffer query = FrontendMessage.query("SELECT '" + "x".repeat(20_000) + "'");
        assertThat(login.admit().action()).isEqualTo(new LoginAction.FindVerifier("ana"));

        Output output = login.received(proof(login, RIGHT_KEY).appendBuffer(query), false);

        assertThat(data(output)).startsWith("v=");
        assertThat(output.action()).isEqualTo(new LoginAction.Open("ana", query));
    }

    @Test
    void messagesMayArriveByteByByte() {
        LoginMachine login = machine(new TlsMode.Off());

        assertThat(byteByByte(login, SslRequest.encode()).answer()).hasToString("N");
        assertThat(byteByByte(login, startup("ana")).action()).isInstanceOf(LoginAction.Check.class);
        assertThat(byteByByte(login, proof(login, RIGHT_KEY)).action()).isInstanceOf(LoginAction.Open.class);
    }

    @Test
    void wrongPasswordEndsTheLogin() {
        LoginMachine login = started("ana");

        assertRefused(login.received(proof(login, WRONG_KEY), false), "28P01: password authentication failed");
        assertThat(login.received(startup("ana"), false)).isEqualTo(NOTHING);
        assertThatThrownBy(() -> login.challenge(VERIFIER)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void wrongPasswordsDelayAllSpellingsOfARoleUntilARightOne() {
        String role = "é".repeat(31) + "a";
        for (int i = 0; i < 20; i++) {
            LoginMachine login = started(role + i);
            assertRefused(login.received(proof(login, WRONG_KEY), false), "28P01");
        }

        assertThat(started(role).admit().action()).isInstanceOf(LoginAction.Delay.class);
        assertThat(started("other").admit().action()).isInstanceOf(LoginAction.FindVerifier.class);

        LoginMachine login = started(role);
        assertThat(login.received(proof(login, RIGHT_KEY), false).action()).isInstanceOf(LoginAction.Open.class);
        assertThat(started(role + "x").admit().action()).isEqualTo(new LoginAction.FindVerifier(role));
    }

    @Test
    void earlyMessageWaitsForTheVerifier() {
        LoginMachine login = started("ana");

        assertThat(login.received(firstMessage(), false)).isEqualTo(NOTHING);
        assertThat(login.challenge(VERIFIER).answer().toString()).containsSubsequence("SCRAM-SHA-256", "r=nonce");
    }

    @Test
    void queryBeforeThePasswordIsRefused() {
        LoginMachine login = started("ana");

        assertThat(login.received(FrontendMessage.query("SELECT 1"), false)).isEqualTo(NOTHING);
        assertRefused(login.challenge(VERIFIER), "08P01: expected SASL response");
    }

    @Test
    void requiredTlsAppliesToSessionsButNotToCancelRequests() {
        var key = new CancelKey(1, 2);
        LoginMachine login = machine(REQUIRED);

        assertThat(login.received(SslRequest.encode(), false))
                .isEqualTo(new Output(Buffer.buffer("S"), new LoginAction.StartTls()));
        assertThat(login.received(startup("ana"), true).action()).isInstanceOf(LoginAction.Check.class);
        assertRefused(machine(REQUIRED).received(startup("ana"), false), "28000: use TLS");
        assertThat(machine(REQUIRED).received(key.request(), false))
                .isEqualTo(new Output(Buffer.buffer(), new LoginAction.Cancel(key)));
    }

    @Test
    void unencryptedBytesAfterTheTlsRequestAreRefused() {
        Output together = machine(REQUIRED).received(SslRequest.encode().appendBuffer(startup("ana")), false);
        LoginMachine apart = machine(REQUIRED);
        var _ = apart.received(SslRequest.encode(), false);

        assertThat(together.answer().length()).isZero();
        assertRefused(together, "08P01: unexpected bytes");
        assertRefused(apart.received(startup("ana"), false), "08P01: unexpected bytes");
    }

    @Test
    void tlsStartsOnlyOnce() {
        LoginMachine login = machine(REQUIRED);
        var _ = login.received(SslRequest.encode(), false);

        assertRefused(login.received(SslRequest.encode(), true), "08P01: unexpected bytes");
    }

    @Test
    void newerProtocolIsNegotiatedDown() {
        var message = new StartupMessage(StartupPacket.VERSION + 2, Map.of("user", "ana", "_pq_.new", "on"));

        Output output = machine(new TlsMode.Off()).received(message.encode(), false);

        assertThat(output.answer()).isEqualTo(BackendMessage.negotiation(StartupPacket.VERSION, List.of("_pq_.new")));
        assertThat(output.action()).isEqualTo(new LoginAction.Check(Map.of("user", "ana")));
    }

    @Test
    void startupNeedsARole() {
        assertRefused(machine(new TlsMode.Off()).received(startup(""), false), "28000: no PostgreSQL user name");
    }

    @Test
    void inputIsBoundedInEveryState() {
        Buffer requests = Buffer.buffer();
        for (int i = 0; i < 4; i++) {
            requests.appendBuffer(SslRequest.encode());
        }
        LoginMachine asked = started("ana");
        var _ = asked.challenge(VERIFIER);

        assertRefused(machine(new TlsMode.Off()).received(requests, false), "08P01: too many packets");
        assertRefused(machine(REQUIRED).received(Buffer.buffer().appendInt(10_001), false), "08P01: invalid length");
        assertRefused(started("ana").received(Buffer.buffer(new byte[10_001]), false), "08P01: unexpected data");
        assertRefused(asked.received(Buffer.buffer("p").appendInt(10_000), false), "08P01: invalid message length");
    }
}
