package io.omnisql.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the unpacked archive, against the three nodes of {@code omnisql demo}. Each test leaves them healthy. */
@Tag("long")
@Tag("full")
class ArchiveIT {
    private static final String DEMO = ".local/share/omnisql/demo";

    private static @Nullable Unpacked unpacked;
    private static int offset;
    private static String greeting = "";

    @BeforeAll
    static void startDemo(@TempDir Path folder) throws Exception {
        boolean hasPsql = Files.isExecutable(Path.of("/usr/bin/psql"));
        if (!hasPsql) {
            System.err.println("SKIPPED: ArchiveIT needs /usr/bin/psql");
        }
        Assumptions.assumeTrue(hasPsql);
        unpacked = new Unpacked(folder);
        offset = Unpacked.freePortOffset();
        greeting =
                ok("omnisql demo --backup 'my backups' --port-offset " + offset).out();
    }

    @AfterAll
    static void stopDemo() throws Exception {
        if (unpacked != null) {
            ok("omnisql demo stop");
            assertThat(user().run("omnisql status").exitCode()).isEqualTo(3);
            user().unlinkTools();
        }
    }

    @Test
    void ordinaryUserWithoutJavaWritesAndReads() throws Exception {
        assertThat(ok("id -u; command -v java mvn git || true").out()).matches("[1-9]\\d*");
        assertThat(greeting).contains("Web console: http://127.0.0.1:" + (18081 + offset) + "/console/");
        try (InputStream page = URI.create("http://127.0.0.1:" + (18081 + offset) + "/console/")
                .toURL()
                .openStream()) {
            assertThat(new String(page.readAllBytes(), UTF_8)).contains("OmniSQL");
        }

        ok("omnisql psql --node node-2 <<<\"CREATE TABLE pet AS SELECT 'Zoë' AS name\"");

        assertThat(ok("omnisql psql --node node-3 -Atc 'TABLE pet'").out()).isEqualTo("Zoë");
        assertThat(user().run("omnisql psql <<<'SELECT 1/0'").exitCode())
                .as("that of psql")
                .isEqualTo(3);
    }

    @Test
    void loadClientChecksTheNodes() throws Exception {
        ok("omnisql status --wait");

        assertThat(ok("omnisql load --output 'my results' check set --seconds 3")
                        .out())
                .contains("No violation found");
        assertThat(user().home().resolve("my results")).isNotEmptyDirectory();
    }

    @Test
    void routerReadsItsSettings() throws Exception {
        Unpacked.Result refused = user().run("touch empty.properties && omnisql router --config empty.properties");

        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(78);
        assertThat(refused.err()).contains("The router cannot start", "omnisql.router.");
    }

    @Test
    void commandLineLoadsItsClassesFromTheCache() throws Exception {
        ok("JDK_JAVA_OPTIONS=-Xlog:class+load:file=classes.log omnisql status --wait");

        assertThat(ok("grep 'report.ClusterReport ' classes.log").out()).contains("source: shared objects file");
    }

    @Test
    void nodesLoadTheirClassesFromTheCache() throws Exception {
        Awaitility.await()
                .atMost(Duration.ofMinutes(10))
                .until(() -> user().run("test -s .cache/omnisql/start-cache/*/node.jsa")
                                .exitCode()
                        == 0);

        ok(
                "JDK_JAVA_OPTIONS=-Xlog:class+load:file=node-classes.log 'the archive/lib/scripts/launch.sh' node print-config || true");

        assertThat(ok("grep 'node.NodeMain ' node-classes.log").out()).contains("source: shared objects file");
    }

    @Test
    void verifyChecksEveryNode() throws Exception {
        ok("omnisql status --wait");

        assertThat(ok("omnisql verify").out()).containsPattern("(?s)node-1 +intact.*node-2 +intact.*node-3 +intact");
    }

    @Test
    void leadershipMovesAndDrainedNodeGivesItUp() throws Exception {
        assertThat(ok("omnisql leader transfer node-2 -o json")
                        .json()
                        .path("leader")
                        .asInt())
                .isEqualTo(2);

        assertThat(ok("omnisql drain node-2").out()).contains("can be stopped");

        Unpacked.Result status = user().run("omnisql status --output json");
        assertThat(status.exitCode()).isIn(6, 7);
        assertThat(status.json().at("/nodes/1/problem").asString()).isEqualTo("it is drained");
        assertThat(user().run("omnisql status --wait --timeout 1").exitCode()).isEqualTo(5);
        ok("omnisql drain node-2 --cancel");
        assertThat(ok("omnisql status --wait").out()).contains("healthy, 3 of 3 nodes ready");
    }

    @Test
    void startedNodeJoinsVotesAndIsRemoved() throws Exception {
        Files.writeString(user().home().resolve("new.properties"), """
                omnisql.node.data-folder=new-node
                omnisql.sql.port=%d
                omnisql.http.port=%d
                omnisql.admin.port=%d
                omnisql.peer.port=%d
                omnisql.peer.secret-file=%s/peer-secret
                """.formatted(
                        15434 + offset, 18084 + offset, 19084 + offset, 17004 + offset, DEMO));
        Files.setPosixFilePermissions(
                user().home().resolve("new.properties"), PosixFilePermissions.fromString("rw-r--r--"));
        String uid = ok("omnisql members -o json").json().path("clusterUid").asString();
        Unpacked.Started node = user().start("exec omnisql start --config new.properties");
        try {
            Awaitility.await()
                    .atMost(Unpacked.DEADLINE)
                    .until(() -> user().run("omnisql --config new.properties api membership")
                                    .exitCode()
                            == 0);
            String advice =
                    ok("omnisql --config new.properties members join --cluster-uid %s --member-id 4 127.0.0.1:%d"
                                    .formatted(uid, 17001 + offset))
                            .out();

            assertThat(ok(advice.substring(advice.indexOf("omnisql members add")))
                            .out())
                    .contains("127.0.0.1:" + (17004 + offset));
        } finally {
            node.stop();
        }
        Awaitility.await()
                .atMost(Unpacked.DEADLINE)
                .untilAsserted(() -> assertThat(user().run("omnisql status").out())
                        .contains("degraded", "Member 4 is not connected"));
        assertThat(user().run("omnisql members remove 4").err()).contains("Confirm with --yes");
        assertThat(ok("omnisql members remove 4 --yes -o json").json().path("members"))
                .hasSize(3);
        ok("omnisql status --wait");
    }

    @Test
    void startWithoutSettingsRunsClusterOfOne() throws Exception {
        Unpacked.Started node =
                user().start("exec omnisql start --data 'one node' --port-offset " + Unpacked.freePortOffset());
        try {
            Awaitility.await()
                    .atMost(Unpacked.DEADLINE)
                    .until(() -> Files.readString(node.err()).contains("Web console"));
            assertThat(ok("omnisql --data 'one node' status --wait --timeout 300")
                            .out())
                    .contains("1 of 1 nodes ready");

            assertThat(ok("omnisql --data 'one node' psql -qAtc 'CREATE TABLE t AS SELECT 42' -c 'TABLE t'")
                            .out())
                    .isEqualTo("42");
            assertThat(ok("omnisql --data 'one node' logs").out()).contains("step=term-opened");
        } finally {
            node.stop();
        }
    }

    @Test
    void supportBundleHasLogsButNoSecrets() throws Exception {
        ok("omnisql api roles - <<<'{\"name\": \"shop\", \"password\": \"first-s3cret\"}'");
        assertThat(user().run("omnisql psql -c \"ALTER ROLE missing PASSWORD 'second-s3cret'\"")
                        .err())
                .contains("ERROR");

        assertThat(ok("omnisql support-bundle bundle.zip -o json").json().path("missing"))
                .isEmpty();

        var all = new StringBuilder();
        try (var zip = new ZipFile(user().home().resolve("bundle.zip").toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                all.append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        assertThat(all.toString())
                .contains("omnisql_happy", "Replication step", "database system is ready")
                .doesNotContain("s3cret", secret("password"), secret("peer-secret"), secret("node-1/admin-header"));
        assertThat(user().run("omnisql support-bundle bundle.zip").err()).contains("exists already");
    }

    @Test
    void backupRestoresTheRowsBeforeWrongDelete() throws Exception {
        ok("omnisql psql -c 'CREATE TABLE kept AS SELECT 7'");
        String before = Instant.now().toString();
        ok("omnisql backup point before && omnisql psql -c 'DELETE FROM kept'");
        assertThat(ok("omnisql backup --name second").out()).contains("is complete");
        ok("omnisql backup verify");
        assertThat(ok("omnisql backup list").out())
                .contains("second", "passed", "Restorable from", "Restore point before");

        String restore = "exec omnisql restore 'my backups' --point before --data restored --port-offset "
                + Unpacked.freePortOffset();
        Unpacked.Started node = user().start(restore);
        try {
            Awaitility.await()
                    .atMost(Unpacked.DEADLINE)
                    .until(() -> Files.readString(node.err()).contains("Created"));
            ok("omnisql --data restored status --wait --timeout 300");
            assertThat(ok("PGPASSWORD=$(<" + DEMO + "/password) omnisql --data restored psql -Atc 'TABLE kept'")
                            .out())
                    .isEqualTo("7");
        } finally {
            node.stop();
        }
        assertThat(user().run(restore).err()).contains("needs an empty data folder");

        ok("omnisql demo --fresh --restore 'my backups' --until " + before + " --port-offset " + offset);
        assertThat(ok("omnisql psql -Atc 'TABLE kept'").out()).isEqualTo("7");
    }

    @Test
    void shardsAreListedOnceTheClusterIsTheFirstGroup() throws Exception {
        assertThat(user().run("omnisql shards").err()).contains("no group of a sharded database");
        Path catalog = Path.of("../router/src/main/resources/io/omnisql/router/catalog");
        Path script = Files.writeString(
                user().home().resolve("group.sql"),
                Files.readString(catalog.resolve("common/tables.sql"))
                        + Files.readString(catalog.resolve("group/map.sql"))
                        + Files.readString(Path.of("../node/src/test/resources/shards.sql")));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rw-r--r--"));
        ok("omnisql api superuser - <<<'{\"enabled\": true, \"password\": \"third-s3cret\"}'");
        String asSystem = "PGUSER=postgres PGPASSWORD=third-s3cret omnisql psql -c 'SET ROLE omnisql_system' ";
        ok(asSystem + "-f group.sql");

        assertThat(ok("omnisql shards").out().replaceAll("\\b7\\d{3} s", "7200 s"))
                .isEqualTo("""
                GROUP  STATE    RANGES  SIZE     OLDEST PREPARED
                1      active   2       1.5 MiB  -
                2      filling  1       0 B      7200 s

                TABLE                    FROM KEY     BELOW KEY    GROUP  SIZE
                omnisql_ranges."<b>pet"  -            ''           1      8.0 KiB
                omnisql_ranges."<b>pet"  ''           '<b>Zoë''s'  1      1.5 MiB
                omnisql_ranges."<b>pet"  '<b>Zoë''s'  -            2      -

                MOVE STARTED          TABLES  FROM KEY  BELOW KEY  GROUPS     DURATION  PAUSE  STATE
                2026-05-01T12:01:00Z  pet     ''        -          1 -> 1, 2  2500 ms   40 ms  done
                2026-05-01T12:00:00Z  pet     ''        -          1 -> 2     1000 ms   -      failed: its router was lost""");
        assertThat(ok("omnisql shards -o json").json().at("/ranges/2/lower").asString())
                .isEqualTo("<b>Zoë's");
        ok(asSystem + "-c 'DROP SCHEMA omnisql, omnisql_ranges CASCADE'");
    }

    @Test
    void nodeAtUrlNeedsItsOwnToken() throws Exception {
        String members = "omnisql members --url http://127.0.0.1:%d --token-file %s/".formatted(19081 + offset, DEMO);

        assertThat(ok(members + "node-1/admin-header").out()).contains("leader");
        assertThat(user().run(members + "node-2/admin-header").exitCode()).isEqualTo(4);
    }

    private static String secret(String file) throws IOException {
        return Files.readString(user().home().resolve(DEMO).resolve(file))
                .strip()
                .replaceFirst(".* ", "");
    }

    private static Unpacked.Result ok(String line) throws Exception {
        return user().ok(line);
    }

    private static Unpacked user() {
        return Objects.requireNonNull(unpacked);
    }
}
