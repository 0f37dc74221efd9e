package io.omnisql.cli.demo;

import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code demo}. An option without its value is an empty text, so that {@link #check} can say what it needs. */
final class DemoOptions {
    private static final int READERS_MAX = 4;
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+(Z|[+-][\\d:]+)";

    @Option(names = {"-h", "--help"})
    boolean wantsHelp;

    @Option(names = "--fresh")
    boolean fresh;

    @Option(names = "--backup", arity = "0..1")
    @Nullable
    String backup;

    @Option(names = "--restore", arity = "0..1")
    @Nullable
    String restore;

    @Option(names = "--until", arity = "0..1")
    @Nullable
    String until;

    @Option(names = "--readers", arity = "0..1")
    @Nullable
    String readers;

    @Option(names = "--gateways", arity = "0..1")
    @Nullable
    String gateways;

    @Option(names = "--groups", arity = "0..1")
    @Nullable
    String groups;

    @Option(names = "--group", arity = "0..1")
    @Nullable
    String group;

    @Option(names = "--port-offset", arity = "0..1")
    @Nullable
    String portOffset;

    @Option(names = "--data", arity = "0..1")
    @Nullable
    String data;

    @Option(names = "--postgres-programs", arity = "0..1")
    @Nullable
    String postgresPrograms;

    @Option(names = "--postgres-version", arity = "0..1")
    @Nullable
    String postgresVersion;

    @Parameters
    List<String> words = new ArrayList<>();

    static String usage(String command, Path usualFolder) {
        return """
            Usage: %s [OPTION...] [COMMAND]

            Runs a cluster of three nodes on this machine.

            Commands
              start            build the node if necessary, start all nodes and wait for a leader (default)
              start N          start node N
              stop             stop all nodes
              stop N           stop node N
              kill N           kill node N and its PostgreSQL with SIGKILL
              status           show the addresses, the leader and the progress of all nodes
              psql N           open psql at node N. Statements from a pipe stop at the first error
              url N            print a libpq URI of node N with the password, for the settings of other programs
              http N           print the address of node N for SQL over HTTP
              admin N          print the address of node N for the admin API, health checks and metrics
              logs N           follow the log of node N
              add-node N       start a new node with the number N (1 to 9) and make it a member
              remove-node N    remove node N from the cluster and delete its data
              replace-node N   delete the data of node N and replace it by a new member, as after the loss of a disk

            Options
              --fresh            with start: delete the data of the cluster first
              --backup FOLDER    with start: keep backups in this folder from now on, and wait for the first one
              --restore FOLDER   with --fresh: begin with the data of the backups in this folder. The role app gets the password of this cluster
              --until TIME       with --restore: restore to this time, such as 2026-05-01T12:00:00Z. Default: to the end
              --readers N        with start: also start N (0 to 4) read replicas, as nodes 4, 5, ... Existing ones stay
              --gateways N       with start: run N (0 to 4) gateways from now on, on the ports 15430, 15440, ... Their clients keep their
                                 connections when a node stops. Commands that take a node then also take gateway, gateway-2, ...
              --groups N         with start: run a sharded database of N (1 to 4) clusters and a router, on ports 15430 and 19080. Another N
                                 adds or empties groups. start, stop, kill, psql, url, admin and logs then also take the word router.
                                 An existing cluster becomes group 1
              --group G          the group whose node N a command means. Default: 1. Its ports are 10 * (G - 1) higher
              --port-offset K    add K to every port, or set OMNISQL_PORT_OFFSET. Default ports of node N: SQL 1543N, HTTP 1808N,
                                 management 1908N, peers 1700N
              --data FOLDER      folder for the data of the nodes (default: %s)
              --postgres-version N
                                 with start: create the cluster with PostgreSQL 17 (default), 18 or 19. Maven fetches the last two
              --postgres-programs FOLDER
                                 with start: use the PostgreSQL in this bin folder, for example /usr/lib/postgresql/17/bin, from now on.
                                 The embedded PostgreSQL has no pg_rewind, so there a killed leader may have to fetch a snapshot
            """.formatted(command, usualFolder).stripTrailing();
    }

    static Path absolute(String folder) {
        return Path.of(folder).toAbsolutePath().normalize();
    }

    String command() {
        return words.isEmpty() ? "start" : words.getFirst();
    }

    /** The number of a node, the word router, or an empty text. */
    String target() {
        return words.size() < 2 ? "" : words.get(1);
    }

    boolean namesRouter() {
        return target().equals("router");
    }

    boolean namesGateway() {
        return target().startsWith("gateway");
    }

    boolean startsAll() {
        return command().equals("start") && target().isEmpty();
    }

    /** Fails at the first wrong value or combination. */
    void check(DataFolder folder) {
        checkValues();
        if (words.size() > 2) {
            throw Caller.failure("unexpected arguments: " + String.join(" ", words.subList(2, words.size())));
        }
        require(!command().equals("status") || target().isEmpty(), "'status' has no argument: " + target());
        onlyForStart(readers != null, "'--readers'");
        onlyForStart(gateways != null, "'--gateways'");
        onlyForStart(postgresPrograms != null, "'--postgres-programs'");
        onlyForStart(backup != null || restore != null, "'--backup' and '--restore'");
        onlyForStart(postgresVersion != null, "'--postgres-version'");
        onlyForStart(groups != null, "'--groups'");
        require(restore == null || fresh, "'--restore' needs '--fresh', which deletes the data of the cluster");
        require(until == null || restore != null, "'--until' needs '--restore'");
        require(
                !isInNode(backup, folder) && !isInNode(restore, folder),
                "backups must not be in the folder of a node, which --fresh deletes");
    }

    private void checkValues() {
        String groupNumber = "[1-" + ShardedDatabase.GROUPS_MAX + "]";
        require(
                postgresVersion == null || PostgresVersion.find(postgresVersion).isPresent(),
                "--postgres-version needs one of " + PostgresVersion.choices());
        require(!"".equals(backup), "--backup needs a folder");
        require(restore == null || hasBackups(restore), "--restore needs a folder with backups, not '" + restore + "'");
        require(until == null || until.matches(TIME), "--until needs a time such as 2026-05-01T12:00:00Z");
        require(
                readers == null || readers.matches("[0-" + READERS_MAX + "]"),
                "'--readers' needs a number from 0 to " + READERS_MAX + ", not '" + readers + "'");
        require(
                gateways == null || gateways.matches("[0-" + LocalGateway.COUNT_MAX + "]"),
                "'--gateways' needs a number from 0 to " + LocalGateway.COUNT_MAX + ", not '" + gateways + "'");
        require(
                groups == null || groups.matches(groupNumber),
                "--groups needs a number from 1 to " + ShardedDatabase.GROUPS_MAX);
        require(
                group == null || group.matches(groupNumber),
                "--group needs a number from 1 to " + ShardedDatabase.GROUPS_MAX);
        require(
                postgresPrograms == null || Files.isExecutable(Path.of(postgresPrograms + "/postgres")),
                "--postgres-programs needs a folder that contains the program postgres, not '" + postgresPrograms
                        + "'");
    }

    private void onlyForStart(boolean isGiven, String names) {
        require(!isGiven || startsAll(), names + " can only be used with 'start' without a number");
    }

    private static boolean hasBackups(String location) {
        try (Stream<Path> archives = Files.list(Path.of(location))) {
            return !location.isEmpty() && archives.anyMatch(archive -> Files.exists(archive.resolve("archive.json")));
        } catch (IOException noFolder) {
            return false;
        }
    }

    private static boolean isInNode(@Nullable String location, DataFolder folder) {
        return location != null
                && folder.path()
                        .relativize(absolute(location))
                        .getName(0)
                        .toString()
                        .matches("(node|group)-[1-9]");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Caller.failure(otherwise);
        }
    }
}
