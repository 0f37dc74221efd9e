package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.Program;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An earlier release of the node. It is built from the git history once, and kept in the user's cache. */
enum Release {
    /** Its log carries SQL text, in which it has replaced now() and the like. */
    STATEMENTS("40b2b763e0884c00bae26a877ffe9403b568dee9"),
    /** Its log carries SQL text and row changes. */
    ROW_CHANGES("bde4d8f243f21baddab253f45e2e6da0a99788d7"),
    /** The release from which a rolling upgrade must work. Before a format changes, name the last commit without that change here. */
    PREVIOUS_FORMAT("4544de1c094560a09260ccf884d5426e2d9fb581"),
    /** The last release. */
    LATEST("28eab2e15e5c0e6ebb2549f4df725ea909068b2a");

    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final Duration BUILD_MAX = Duration.ofMinutes(15);

    /** The oldest build has no switch for these: static analysis, and the dependency on another module's tests. */
    private static final String NOT_BUILT = "<arg>-Werror</arg>|<arg>-Xplugin:ErrorProne[^<]*</arg>"
            + "|(?s)<dependency>(?:(?!<dependency>).){0,300}<type>test-jar</type>.*?</dependency>";

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    /** Returns the program. Skips the test if the repository lacks the commit. */
    Path jar() throws IOException {
        String home = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        Path cache = Files.createDirectories(Path.of(home, "omnisql", "releases"));
        Path program = cache.resolve(commit);
        try (var file = FileChannel.open(
                        cache.resolve(commit + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = file.lock()) {
            if (!Files.exists(program)) {
                requireHistory();
                build(Files.createTempDirectory(cache, "build-"), program);
            }
        }
        return program.resolve("quarkus-run.jar");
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
            run(
                    sources,
                    "mvn -B -q -pl node -am package -Dquick -DskipKubernetes -Dmaven.test.skip -Dspotless.check.skip -Dcheckstyle.skip"
                            .split(" ", -1));
            Files.move(sources.resolve("node/target/quarkus-app"), program, StandardCopyOption.ATOMIC_MOVE);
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
