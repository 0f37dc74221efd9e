package io.omnisql.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An ordinary user installs the archive on three machines, which are network namespaces with a home folder each. */
@Tag("long")
@Tag("full")
class MachinesIT {
    private static final String FOLDER = "~/.local/share/omnisql/member";
    private static final String PROGRAMS = System.getenv().getOrDefault("OMNISQL_TEST_POSTGRES_PROGRAMS", "");
    /** A busy machine must cause no elections. */
    private static final String OPTIONS =
            " --set omnisql.timing.election-timeout-ticks=40 --set omnisql.postgres.programs-folder=" + PROGRAMS;

    private final Network network = new Network();
    private @Nullable Unpacked archive;

    @BeforeEach
    void createMachines(@TempDir Path folder) throws Exception {
        boolean isPossible =
                !PROGRAMS.isEmpty() && Files.isExecutable(Path.of("/usr/bin/psql")) && Network.isPossible();
        if (!isPossible) {
            System.err.println(
                    "SKIPPED: MachinesIT needs root, network namespaces, ip, /usr/bin/psql and OMNISQL_TEST_POSTGRES_PROGRAMS");
        }
        Assumptions.assumeTrue(isPossible);
        network.create(3);
        archive = new Unpacked(folder);
        // What the programs keep in their cache is made only once.
        archive.ok("mkdir cache machine-{1..3} && for home in machine-*; do ln -s ../cache $home/.cache; done");
    }

    @AfterEach
    void destroyMachines() throws Exception {
        try {
            if (archive != null) {
                // After a kill, PostgreSQL would leave its shared memory behind.
                archive.run("for home in ~/machine-*; do HOME=$home omnisql stop & done; wait");
                archive.unlinkTools();
            }
        } finally {
            network.destroy();
        }
    }

    @Test
    void clusterOfThreeOutlivesTheMachineThatCreatedIt() throws Exception {
        List<String> joins = commands(ok(1, "test $(id -u) != 0 && omnisql init" + OPTIONS));
        assertThat(joins).hasSize(2);
        ok(1, "omnisql psql -c 'CREATE TABLE visit AS SELECT 1 AS number'");
        JsonNode expiring = ok(1, "omnisql token --valid 1 -o json").json();
        assertThat(ok(2, joins.getFirst()).out()).contains("member 2", "add a third");

        refusalsChangeNothing(joins.getFirst(), joins.getLast(), expiring);
        interruptedJoinContinues(joins.getLast());
        portsAreEncrypted();
        firstMachineIsLostAndReplaced();
        restartedNodeIssuesItsCertificate();
    }

    private void refusalsChangeNothing(String used, String valid, JsonNode expiring) throws Exception {
        await().until(() ->
                Instant.now().isAfter(Instant.parse(expiring.path("expiresAt").asString())));
        String state = "cat " + FOLDER + "/{join-tokens.json,node/identity.json}";
        String before = ok(1, state).out();

        refused(3, used, "has been used");
        refused(3, expiring.path("command").asString() + OPTIONS, "has expired");
        refused(3, valid.replaceFirst("\\.\\p{XDigit}{32}", "." + "0".repeat(32)), "has not issued");
        refused(3, valid.replaceFirst("\\p{XDigit}{64}", "0".repeat(64)), "another certificate authority");
        refused(3, valid + " --replace 9", "no member has the id 9");

        assertThat(ok(3, "ls -A ~").out()).isEqualTo(".cache");
        assertThat(ok(1, state).out()).isEqualTo(before);
    }

    private void interruptedJoinContinues(String join) throws Exception {
        refused(3, join + " --set omnisql.sql.timeout=soon", "omnisql.sql.timeout");
        Unpacked.Started interrupted = start(3, "exec " + join);
        await().atMost(Unpacked.DEADLINE)
                .until(() -> !interrupted.process().isAlive()
                        || start(3, "grep -q 'This node joins' " + FOLDER + "/node.log")
                                        .await()
                                        .exitCode()
                                == 0);
        network.crash(3);

        assertThat(ok(3, join).out()).contains("member 3", "has 3 members");
        assertThat(ok(3, "find " + FOLDER + " -maxdepth 1 -perm /077").out()).isEmpty();
    }

    private void portsAreEncrypted() throws Exception {
        ok(3, psql(Network.address(2), "verify-full") + " -c 'INSERT INTO visit VALUES (2)'");
        assertThat(start(3, psql(Network.address(2), "disable") + " -c 'SELECT 1'")
                        .await()
                        .err())
                .contains("FATAL");
        for (String target : List.of(":8080/v1/status", ":9000/q/health/live")) {
            ok(3, "curl -fsS --cacert " + FOLDER + "/ca.crt https://" + Network.address(2) + target);
            ok(3, "! curl -sS http://" + Network.address(2) + target);
        }
        assertThat(start(3, handshake(2, 7000)).await().out()).contains("BEGIN CERTIFICATE", "Verification: OK");
    }

    private void firstMachineIsLostAndReplaced() throws Exception {
        network.crash(1);
        await().atMost(Unpacked.DEADLINE)
                .untilAsserted(
                        () -> assertThat(start(2, "omnisql status").await().out())
                                .contains("degraded, 1 of 1 nodes ready", "Member 1 is not connected")
                                .doesNotContain("member 1 leads"));
        ok(2, "omnisql psql -c 'INSERT INTO visit VALUES (3)'");

        // With only its data lost, the first node must not create the cluster a second time.
        Unpacked.Started emptied = start(1, "rm -r " + FOLDER + "/node && exec omnisql start");
        await().atMost(Unpacked.DEADLINE)
                .until(() -> !emptied.process().isAlive()
                        || Files.readString(emptied.out())
                                .matches("(?s).*(bootstrap no cluster|Cluster bootstrapped).*"));
        ok(1, "omnisql stop && rm -r " + FOLDER);
        assertThat(emptied.await().out()).contains("bootstrap no cluster");

        String join = commands(ok(3, "omnisql token")).getFirst();
        refused(1, join, "add --replace 1");
        ok(1, join + " --replace 1");

        assertThat(ok(1, "omnisql status --wait -o json").json().path("members"))
                .hasToString("[2,3,4]");
        assertThat(ok(1, "omnisql psql -Atc 'SELECT sum(number) FROM visit'").out())
                .isEqualTo("6");
    }

    private void restartedNodeIssuesItsCertificate() throws Exception {
        refused(2, "omnisql start", "runs already");
        ok(
                2,
                "omnisql stop && sed -i 's/authority.hosts=.*/&,db.example/; s/reload-period=.*/reload-period=1h/' "
                        + FOLDER + "/node.properties");
        ok(1, "omnisql psql -c 'INSERT INTO visit VALUES (4)'"); // This needs the vote of the replacement.
        start(2, "exec omnisql start");
        ok(2, "omnisql status --wait");

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            String query = psql("db.example", "verify-full") + " -Atc 'SELECT sum(number) FROM visit'";
            assertThat(ok(3, "PGHOSTADDR=" + Network.address(2) + " " + query).out())
                    .isEqualTo("10");
            for (int port : List.of(7000, 8080, 9000)) {
                assertThat(start(3, handshake(2, port) + " -verify_hostname db.example")
                                .await()
                                .out())
                        .contains("BEGIN CERTIFICATE", "Verification: OK");
            }
        });
    }

    private static String psql(String host, String sslMode) {
        return "PGPASSWORD=$(cat %1$s/password) PGSSLROOTCERT=%1$s/ca.crt PGSSLMODE=%2$s psql -h %3$s -U app omnisql"
                .formatted(FOLDER, sslMode, host);
    }

    private static String handshake(int machine, int port) {
        return "openssl s_client -CAfile %s/ca.crt -connect %s:%d".formatted(FOLDER, Network.address(machine), port);
    }

    private static List<String> commands(Unpacked.Result printed) {
        return printed.out()
                .lines()
                .filter(line -> line.startsWith("  omnisql join "))
                .map(line -> line + OPTIONS)
                .toList();
    }

    private void refused(int machine, String line, String reason) throws Exception {
        Unpacked.Result result = start(machine, line).await();
        assertThat(result.err()).contains(reason);
        assertThat(result.exitCode()).isNotZero();
    }

    private Unpacked.Result ok(int machine, String line) throws Exception {
        Unpacked.Result result = start(machine, line).await();
        assertThat(result.exitCode())
                .as("machine %d: %s: %s", machine, line, result)
                .isZero();
        return result;
    }

    private Unpacked.Started start(int machine, String line) throws IOException {
        return Objects.requireNonNull(archive).start(network.enter(machine), "HOME=~/machine-" + machine + "; " + line);
    }
}
