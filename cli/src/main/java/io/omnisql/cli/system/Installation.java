package io.omnisql.cli.system;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Where this program and the user's data are. The launcher script passes the folders as system properties.
 *
 * @param command how the user has called this program: {@code omnisql} or {@code kubectl omnisql}
 * @param home the checkout, or the folder {@code lib} of the archive
 * @param localCluster default data folder of the local cluster
 * @param singleNode default data folder of {@code omnisql start}
 * @param environment variables of the process
 */
public record Installation(
        String command, Path home, Path localCluster, Path singleNode, Map<String, String> environment) {
    /** The installation that has started this process. */
    public static Installation ofThisProcess() {
        return new Installation(
                System.getProperty("omnisql.command", "omnisql"),
                Path.of(System.getProperty("omnisql.home", ".")),
                Path.of(System.getProperty("omnisql.local-cluster", "data")),
                Path.of(System.getProperty("omnisql.single-node", "data/single")),
                System.getenv());
    }

    /** The release of this program. */
    public static String version() {
        return Objects.requireNonNullElse(Installation.class.getPackage().getImplementationVersion(), "unknown");
    }

    /** The value of an environment variable; empty if it is not set or blank. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    /** The default folder of {@code omnisql init} and {@code omnisql join}. */
    public Path member() {
        return singleNode.resolveSibling("member");
    }

    /** Whether kubectl has started this program. */
    public boolean isKubectlPlugin() {
        return command.startsWith("kubectl");
    }

    /** The command that becomes {@code node}, {@code router} or {@code client}. In a checkout it builds the program if necessary. */
    public Program launch(String program) {
        return script("scripts/launch.sh").with(program);
    }

    /** The command that starts a program as a {@link BackgroundProcess}. It builds nothing, so call {@link #build} first. */
    public Program launchInBackground(String program) {
        return script("scripts/launch.sh").with("--background", program);
    }

    /** In a checkout, builds those of the programs whose sources have changed. The standard error shows the progress. */
    public void build(String... programs) {
        if (script("scripts/build.sh").with(programs).runInForeground() != 0) {
            throw new Failure(ExitCode.FAILED, "Cannot build the " + String.join(" and the ", programs));
        }
    }

    /** A script of this installation. */
    public Program script(String name) {
        return Program.of(home.resolve(name).toAbsolutePath().toString());
    }
}
