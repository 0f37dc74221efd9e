package io.omnisql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The programs of an earlier commit. They are built from the git history once, and kept in the user's cache. */
public final class ReleaseBuild {
    /** The commit of the last release. */
    public static final String LATEST = "e55572b53d0f656eb820e3cff6852fb9b25296c8";

    /** The commit of release 0.1.0. */
    public static final String RELEASE_0_1 = "aec149cebb2445b075f549eed82b15c9fa255842";

    /** The commit of the first release with a router. It has older formats of snapshots, archives and groups. */
    public static final String FIRST_SHARDED = "28eab2e15e5c0e6ebb2549f4df725ea909068b2a";

    private static final String ROUTER = "omnisql-router.jar";
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final Duration BUILD_MAX = Duration.ofMinutes(15);

    /** The oldest build has no switch for these: static analysis, and the dependency on another module's tests. */
    private static final String NOT_BUILT = "<arg>-Werror</arg>|<arg>-Xplugin:ErrorProne[^<]*</arg>"
            + "|(?s)<dependency>(?:(?!<dependency>).){0,300}<type>test-jar</type>.*?</dependency>";

    private final String commit;

    /** It builds when a program is first needed. */
    public ReleaseBuild(String commit) {
        this.commit = commit;
    }

    /** The jar of the node. Skips the test if the repository lacks the commit. */
    public Path node() throws IOException {
        return built("quarkus-run.jar");
    }

    /** The jar of the router, which releases before {@link #FIRST_SHARDED} lack. It needs the node on its class path. */
    public Path router() throws IOException {
        return built(ROUTER);
    }

    private Path built(String jar) throws IOException {
        String home = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        Path cache = Files.createDirectories(Path.of(home, "omnisql", "releases"));
        Path program = cache.resolve(commit);
        try (var file = FileChannel.open(
                        cache.resolve(commit + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = file.lock()) {
            if (!Files.exists(program.resolve(jar))) {
                requireHistory();
                build(Files.createTempDirectory(cache, "build-"), program);
            }
        }
        return program.resolve(jar);
    }

    private void requireHistory() {
        if (Program.run(REPOSITORY, BUILD_MAX, "sh", "-c", "git cat-file -e " + commit)
                        .exitCode()
                != 0) {
            String reason = "SKIPPED: the upgrade from " + commit + ": the git history does not have this commit";
            System.err.println(reason);
            abort(reason);
        }
    }

    private void build(Path sources, Path program) throws IOException {
        try {
            run(REPOSITORY, "git", "archive", "--output=" + sources.resolve("sources.tar"), commit);
            run(sources, "tar", "--extract", "--file=sources.tar");
            for (String name : List.of("pom.xml", "client/pom.xml", "node/pom.xml")) {
                Path pom = sources.resolve(name);
                Files.writeString(pom, Files.readString(pom).replaceAll(NOT_BUILT, ""));
            }
            boolean hasRouter = List.of(FIRST_SHARDED, RELEASE_0_1, LATEST).contains(commit);
            run(
                    sources,
                    "mvn -B -q -pl %s -am package -Dquick -DskipKubernetes -Dmaven.test.skip -Dspotless.check.skip -Dcheckstyle.skip"
                            .formatted(hasRouter ? "node,router" : "node")
                            .split(" ", -1));
            if (!Files.exists(program)) {
                Files.move(sources.resolve("node/target/quarkus-app"), program, StandardCopyOption.ATOMIC_MOVE);
            }
            if (hasRouter) {
                Files.move(
                        sources.resolve("router/target/" + ROUTER),
                        program.resolve(ROUTER),
                        StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Folders.delete(sources);
        }
    }

    private static void run(Path folder, String... command) {
        var environment = Map.of("JAVA_HOME", System.getProperty("java.home"), "MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
        Program.Result result = Program.run(folder, BUILD_MAX, environment, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
