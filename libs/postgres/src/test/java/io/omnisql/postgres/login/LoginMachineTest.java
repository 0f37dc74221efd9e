package io.omnisql.postgres.login;

import static com.ongres.scram.common.ScramMechanism.SCRAM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.StringPreparation;
import io.omnisql.base.hba.HbaRules;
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
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoginMachineTest {
    private static final Buffer HELLO = Buffer.buffer(new byte[] {0x16, 3, 1});
    private static final TlsSession TLS = new TlsSession(true, Buffer.buffer("own hash"), null);
    private static final String PLAIN = "SCRAM-SHA-256";
    private static final String PLUS = "SCRAM-SHA-256-PLUS";
    private static final String BOUND = "p=tls-server-end-point,,";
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
        return new LoginMachine(tls, attempts, InetAddress.ofLiteral("127.0.0.1"));
    }

    private static Buffer startup(String role) {
        return new StartupMessage(StartupPacket.VERSION, Map.of("user", role)).encode();
    }

    private LoginMachine started(String role) {
        LoginMachine login = machine(new TlsMode.Offered());
        assertThat(login.received(startup(role), null).action()).isInstanceOf(LoginAction.Check.class);
        return login;
    }

    private static Output byDefault(LoginMachine login, String role) {
        return login.authorize(HbaRules.DEFAULT.forRole(role, Set.of()));
    }

    /** The role ana, after direct TLS and its StartupMessage. */
    private LoginMachine encrypted(TlsSession session) {
        LoginMachine login = machine(REQUIRED);
        assertThat(login.received(HELLO, null)).isEqualTo(new Output(Buffer.buffer(), new LoginAction.StartTls(HELLO)));
        assertThat(login.received(startup("ana"), session).action()).isInstanceOf(LoginAction.Check.class);
        return login;
    }

    /** The last output of a login with the right password, whose client has seen a certificate with this hash. */
    private Output scram(TlsSession session, String mechanism, String header, String hash) {
        LoginMachine login = encrypted(session);
        var _ = login.challenge(VERIFIER);
        Output first = login.received(firstMessage(mechanism, header), session);
        return first.action() instanceof LoginAction.Refuse
                ? first
                : login.received(lastMessage(data(first), header + hash, RIGHT_KEY), session);
    }

    /** The refusal, the request for a password or the open session of a client with a certificate of this subject. */
    private Output certified(String method, @Nullable String subject) {
        LoginMachine login = encrypted(new TlsSession(true, null, subject == null ? null : new X500Principal(subject)));
        Output output =
                login.authorize(HbaRules.parse("hostssl all all all " + method).forRole("ana", Set.of()));
        return output.action() instanceof LoginAction.FindVerifier ? login.challenge(VERIFIER) : output;
    }

    private static Buffer firstMessage() {
        return firstMessage(PLAIN, "n,,");
    }

    private static Buffer firstMessage(String mechanism, String header) {
        String text = header + FIRST;
        return Messages.message(
                'p', Buffer.buffer(mechanism + "\0").appendInt(text.length()).appendString(text));
    }

    /** Runs SCRAM up to the client's last message, and returns that. */
    private static Buffer proof(LoginMachine login, byte[] clientKey) {
        assertThat(data(login.challenge(VERIFIER))).isEqualTo(PLAIN);
        return lastMessage(data(login.received(firstMessage(), null)), "n,,", clientKey);
    }

    private static Buffer lastMessage(String challenge, String binding, byte[] clientKey) {
        String last =
                "c=" + Base64.getEncoder().encodeToString(Buffer.buffer(binding).getBytes()) + ","
                        + challenge.split(",", 2)[0];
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
            assertThat(login.received(bytes.getBuffer(i, i + 1), null)).isEqualTo(NOTHING);
        }
        return login.received(bytes.getBuffer(last, last + 1), null);
    }

    @Test
    void rightPasswordOpensTheSessionWithTheBytesThatFollow() {
        LoginMachine login = started("ana");
        Buffer query = FrontendMessage.query("SELECT '" + "x".repeat(20_000) + "'");
        assertThat(byDefault(login, "ana").action()).isEqualTo(new LoginAction.FindVerifier("ana"));

        Output output = login.received(proof(login, RIGHT_KEY).appendBuffer(query), null);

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

        assertRefused(login.received(proof(login, WRONG_KEY), null), "28P01: password authentication failed");
        assertThat(login.received(startup("ana"), null)).isEqualTo(NOTHING);
        assertThatThrownBy(() -> login.challenge(VERIFIER)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void wrongPasswordsDelayAllSpellingsOfARoleUntilARightOne() {
        String role = "é".repeat(31) + "a";
        for (int i = 0; i < 20; i++) {
            LoginMachine login = started(role + i);
            assertRefused(login.received(proof(login, WRONG_KEY), null), "28P01");
        }

        assertThat(byDefault(started(role), role).action()).isInstanceOf(LoginAction.Delay.class);
        assertThat(byDefault(started("other"), "other").action()).isInstanceOf(LoginAction.FindVerifier.class);

        LoginMachine login = started(role);
        assertThat(login.received(proof(login, RIGHT_KEY), null).action()).isInstanceOf(LoginAction.Open.class);
        assertThat(byDefault(started(role + "x"), role).action()).isEqualTo(new LoginAction.FindVerifier(role));
    }

    @Test
    void earlyMessageWaitsForTheVerifier() {
        LoginMachine login = started("ana");

        assertThat(login.received(firstMessage(), null)).isEqualTo(NOTHING);
        assertThat(login.challenge(VERIFIER).answer().toString()).containsSubsequence("SCRAM-SHA-256", "r=nonce");
    }

    @Test
    void queryBeforeThePasswordIsRefused() {
        LoginMachine login = started("ana");

        assertThat(login.received(FrontendMessage.query("SELECT 1"), null)).isEqualTo(NOTHING);
        assertRefused(login.challenge(VERIFIER), "08P01: expected SASL response");
    }

    @Test
    void requiredTlsAppliesToSessionsButNotToCancelRequests() {
        var key = new CancelKey(1, 2);
        LoginMachine login = machine(REQUIRED);

        assertThat(login.received(SslRequest.encode(), null))
                .isEqualTo(new Output(Buffer.buffer("S"), new LoginAction.StartTls(Buffer.buffer())));
        assertThat(login.received(startup("ana"), TLS).action()).isInstanceOf(LoginAction.Check.class);
        assertRefused(machine(REQUIRED).received(startup("ana"), null), "28000: use TLS");
        assertThat(machine(REQUIRED).received(key.request(), null))
                .isEqualTo(new Output(Buffer.buffer(), new LoginAction.Cancel(key)));
    }

    @Test
    void unencryptedBytesAfterTheTlsRequestAreRefused() {
        Output together = machine(REQUIRED).received(SslRequest.encode().appendBuffer(startup("ana")), null);
        LoginMachine apart = machine(REQUIRED);
        var _ = apart.received(SslRequest.encode(), null);

        assertThat(together.answer().length()).isZero();
        assertRefused(together, "08P01: unexpected bytes");
        assertRefused(apart.received(startup("ana"), null), "08P01: unexpected bytes");
    }

    @Test
    void tlsStartsOnlyOnce() {
        LoginMachine login = machine(REQUIRED);
        var _ = login.received(SslRequest.encode(), null);

        assertRefused(login.received(SslRequest.encode(), TLS), "08P01: unexpected bytes");
    }

    @Test
    void directTlsNeedsACertificateAndAlpn() {
        LoginMachine login = machine(REQUIRED);
        var _ = login.received(HELLO, null);

        assertRefused(login.received(startup("ana"), new TlsSession(false, null, null)), "08P01: direct TLS needs");
        assertRefused(machine(new TlsMode.Off()).received(HELLO.copy().appendInt(0), null), "08P01: invalid length");
    }

    @Test
    void channelBindingNeedsTheCertificateOfThisServer() {
        assertThat(scram(TLS, PLUS, BOUND, "own hash").action()).isInstanceOf(LoginAction.Open.class);
        assertRefused(scram(TLS, PLUS, BOUND, "a proxy's hash"), "28000: SCRAM channel binding check failed");
        assertRefused(scram(TLS, PLUS, BOUND, ""), "28000: SCRAM channel binding check failed");
    }

    @Test
    void downgradeOfChannelBindingIsRefused() {
        assertRefused(scram(TLS, PLAIN, "y,,", ""), "28000: SCRAM channel binding negotiation error");
        assertRefused(scram(TLS, PLUS, "n,,", ""), "08P01: SCRAM-SHA-256-PLUS needs");
        assertRefused(scram(TLS, PLUS, "p=tls-unique,,", "own hash"), "08P01: SCRAM-SHA-256-PLUS needs");
        assertRefused(scram(TLS, PLAIN, BOUND, "own hash"), "08P01: client selected SCRAM-SHA-256 without");
    }

    @Test
    void eitherSideMayLackChannelBinding() {
        var unbound = new TlsSession(true, null, null);

        assertThat(scram(TLS, PLAIN, "n,,", "").action()).isInstanceOf(LoginAction.Open.class);
        assertThat(scram(unbound, PLAIN, "y,,", "").action()).isInstanceOf(LoginAction.Open.class);
        assertRefused(scram(unbound, PLUS, BOUND, ""), "08P01: client selected an invalid");
    }

    @Test
    void certificateAloneMustHaveTheRoleAsItsOnlyCommonName() {
        assertThat(certified("cert", "CN=ana,O=shop").action()).isInstanceOf(LoginAction.Open.class);
        assertRefused(certified("cert", null), "28000: connection requires a valid client certificate");
        for (String subject : List.of("CN=Ana", "O=ana", "CN=ana,CN=bo", "O=x\\,CN=ana", "CN=ana\\00x", "")) {
            assertRefused(certified("cert", subject), "28000: certificate authentication failed");
        }
    }

    @Test
    void clientcertDoesNotReplaceThePassword() {
        assertThat(data(certified("scram-sha-256 clientcert=verify-ca", "CN=bo")))
                .isEqualTo(PLAIN);
        assertThat(data(certified("scram-sha-256 clientcert=verify-full", "CN=ana")))
                .isEqualTo(PLAIN);
        assertRefused(certified("scram-sha-256 clientcert=verify-ca", null), "28000: connection requires");
        assertRefused(certified("scram-sha-256 clientcert=verify-full", "CN=bo"), "28000: certificate auth");
    }

    @Test
    void rulesSeeTheDatabaseThatPostgresWillOpen() {
        String longest = "d".repeat(63);
        var rules = HbaRules.parse("host ana,replication," + longest + " all all reject\nhost all all all md5");
        for (var parameters : List.of(
                Map.of("user", "ana"),
                Map.of("user", "ana", "database", ""),
                Map.of("user", "ana", "database", longest + "x"),
                Map.of("user", "ana", "database", longest, "replication", "database"),
                Map.of("user", "ana", "database", "other", "replication", "1"))) {
            LoginMachine login = machine(new TlsMode.Off());
            var _ = login.received(new StartupMessage(StartupPacket.VERSION, parameters).encode(), null);

            assertRefused(login.authorize(rules.forRole("ana", Set.of())), "28000: pg_hba.conf rejects");
        }
    }

    @Test
    void newerProtocolIsNegotiatedDown() {
        var message = new StartupMessage(StartupPacket.VERSION + 2, Map.of("user", "ana", "_pq_.new", "on"));

        Output output = machine(new TlsMode.Off()).received(message.encode(), null);

        assertThat(output.answer()).isEqualTo(BackendMessage.negotiation(StartupPacket.VERSION, List.of("_pq_.new")));
        assertThat(output.action()).isEqualTo(new LoginAction.Check("ana", Map.of("user", "ana")));
    }

    @Test
    void startupNeedsARole() {
        assertRefused(machine(new TlsMode.Off()).received(startup(""), null), "28000: no PostgreSQL user name");
    }

    @Test
    void inputIsBoundedInEveryState() {
        Buffer requests = Buffer.buffer();
        for (int i = 0; i < 4; i++) {
            requests.appendBuffer(SslRequest.encode());
        }
        LoginMachine asked = started("ana");
        var _ = asked.challenge(VERIFIER);

        assertRefused(machine(new TlsMode.Off()).received(requests, null), "08P01: too many packets");
        assertRefused(machine(REQUIRED).received(Buffer.buffer().appendInt(10_001), null), "08P01: invalid length");
        assertRefused(started("ana").received(Buffer.buffer(new byte[10_001]), null), "08P01: unexpected data");
        assertRefused(asked.received(Buffer.buffer("p").appendInt(10_000), null), "08P01: invalid message length");
    }
}
