package io.omnisql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.session.ClientMessage.SASLInitialResponse;
import io.omnisql.session.ClientMessage.SASLResponse;
import io.omnisql.session.ClientMessage.StartupMessage;
import io.omnisql.testkit.SharedCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins are accepted and refused as by PostgreSQL, with the same errors. */
@Tag("long")
class LoginIT {
    private static final String MECHANISM = "SCRAM-SHA-256";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static int port;

    @BeforeAll
    static void createRoles() throws IOException {
        port = CLUSTER.follower().sqlPort();
        try (WireClient owner = WireClient.open(CLUSTER, CLUSTER.leader())) {
            owner.run("""
                    CREATE ROLE login_ana LOGIN PASSWORD 'secret' VALID UNTIL 'infinity';
                    CREATE ROLE login_unwanted NOLOGIN PASSWORD 'secret';
                    CREATE ROLE login_expired LOGIN PASSWORD 'secret' VALID UNTIL '2001-01-01';
                    CREATE ROLE login_without LOGIN;
                    CREATE ROLE login_md5 LOGIN PASSWORD 'md5d41d8cd98f00b204e9800998ecf8427e';
                    CREATE ROLE login_crowded LOGIN PASSWORD 'secret' CONNECTION LIMIT 0;
                    CREATE ROLE "Ünter Maß" LOGIN PASSWORD 'päss, wörd=';
                    REVOKE CONNECT ON DATABASE %s FROM public""".formatted(CLUSTER.database()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "login_ana,      wrong,  omnisql, 28P01",
        "login_nobody,   secret, omnisql, 28P01",
        "login_expired,  secret, omnisql, 28P01",
        "login_without,  secret, omnisql, 28P01",
        "login_md5,      secret, omnisql, 28P01",
        "login_unwanted, wrong,  omnisql, 28P01",
        "login_unwanted, secret, omnisql, 28000",
        "login_crowded,  secret, omnisql, 53300",
        "login_ana,      secret, nowhere, 3D000",
        "login_ana,      secret, closed,  42501",
        "omnisql_system, secret, omnisql, 28000",
        "'',             secret, omnisql, 28000"
    })
    void refusesLoginsLikePostgres(String role, String password, String database, String sqlState) {
        var parameters = Map.of("user", role, "database", database.equals("closed") ? CLUSTER.database() : database);

        assertThatThrownBy(() -> WireClient.open(port, parameters, password)).hasMessageStartingWith(sqlState);
    }

    @ParameterizedTest
    @CsvSource({"login_ana, secret", "Ünter Maß, 'päss, wörd='"})
    void acceptsTheCorrectPassword(String role, String password) throws IOException {
        try (WireClient client = WireClient.open(port, Map.of("user", role, "database", "omnisql"), password)) {
            assertThat(client.value("SELECT current_user")).isEqualTo(role);
            assertThat(client.reported("session_authorization")).isEqualTo(role);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "replication=database,                    42501",
        "replication=true,                        42501",
        "options=-c omnisql.read_level=fresh,     22023",
        "options=--omnisql.max-staleness=soon,    22023",
        "omnisql.unknown=1,                       42704",
        "work_mem=much,                           22023",
        "role=omnisql_system,                     42501",
        "options=-c synchronous_standby_names=,   55P02"
    })
    void refusesStartupParameters(String parameter, String sqlState) {
        assertThatThrownBy(() -> WireClient.open(port, CLUSTER.role(), CLUSTER.database(), parameter))
                .hasMessageStartingWith(sqlState);
    }

    @Test
    void loginDoesNotRevealWhichRolesExist() throws IOException {
        String first = serverFirst("login_nobody");

        assertThat(saltAndIterations(serverFirst("login_nobody"))).isEqualTo(saltAndIterations(first));
        assertThat(saltAndIterations(serverFirst("login_somebody"))).isNotEqualTo(saltAndIterations(first));
        assertThat(first).hasSameSizeAs(serverFirst("login_ana")).endsWith(",i=4096");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "n,,n=,r=",
                "p=tls-server-end-point,,n=,r=abc",
                "n,a=ana,n=,r=abc",
                "n,,m=x,n=,r=abc",
                "n,,n=,r=a\u0001c"
            })
    void malformedFirstMessageEndsTheConnection(String message) throws IOException {
        try (WireClient client = begun("login_ana")) {
            assertThat(client.exchange(new SASLInitialResponse(MECHANISM, message.getBytes(UTF_8))))
                    .matches("E\\[(08P01|0A000).* closed");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "c=biws,r=other,p=AAAA",
                "c=eSws,r=NONCE,p=AAAA",
                "c=biws,r=NONCE,p=!",
                "c=biws,r=NONCEx,p=AAAA"
            })
    void malformedProofEndsTheConnection(String message) throws IOException {
        try (WireClient client = begun("login_ana")) {
            client.send(new SASLInitialResponse(MECHANISM, new ScramClient("secret").first("")));
            String first = challenge(client);
            String nonce = first.substring(2, first.indexOf(','));

            assertThat(client.exchange(
                            new SASLResponse(message.replace("NONCE", nonce).getBytes(UTF_8))))
                    .matches("E\\[08P01.* closed");
        }
    }

    @Test
    void queryBeforeTheAuthenticationEndsTheConnection() throws IOException {
        try (WireClient client = begun("login_ana")) {
            assertThat(client.query("SELECT 1")).matches("E\\[08P01.* closed");
        }
    }

    @Test
    void oversizedPacketIsRefusedByItsLength() throws IOException {
        try (var client = new WireClient(port)) {
            client.send(Buffer.buffer().appendInt(1 << 20));

            assertThat(client.answer()).matches("E\\[08P01.* closed");
        }
    }

    @Test
    void clientWithoutAnInitialResponseGetsAnEmptyChallenge() throws IOException {
        try (WireClient client = begun("login_ana")) {
            client.send(new SASLInitialResponse(MECHANISM, null));
            assertThat(challenge(client)).isEmpty();

            client.send(new SASLResponse(new ScramClient("secret").first("")));

            assertThat(challenge(client)).startsWith("r=");
        }
    }

    @Test
    void newerProtocolVersionIsNegotiated() throws IOException {
        try (var client = new WireClient(port)) {
            client.send(new StartupMessage(3, 2, Map.of("user", "login_ana", "_pq_.report", "all")));

            assertThat(client.answerUpTo("R")).isEqualTo("v R");
        }
    }

    private static WireClient begun(String role) throws IOException {
        var client = new WireClient(port);
        client.send(new StartupMessage(3, 0, Map.of("user", role, "database", "omnisql")));
        assertThat(client.answerUpTo("R")).isEqualTo("R");
        return client;
    }

    private static String challenge(WireClient client) {
        return Messages.text(Messages.body(requireNonNull(client.next())), Integer.BYTES);
    }

    private static String serverFirst(String role) throws IOException {
        try (WireClient client = begun(role)) {
            client.send(new SASLInitialResponse(MECHANISM, new ScramClient("").first("")));
            return challenge(client);
        }
    }

    private static String saltAndIterations(String serverFirst) {
        return serverFirst.substring(serverFirst.indexOf(",s="));
    }
}
