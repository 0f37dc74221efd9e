package io.omnisql.cli.demo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.omnisql.admin.MembershipView;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Json;
import io.omnisql.admin.client.UrlTransport;
import io.omnisql.cli.cluster.AdminClients;
import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.BackgroundProcess;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.TextFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** One node of the local cluster: its folder, its process and its answers. */
record LocalNode(int number, DataFolder folder, LocalPorts ports) {
    /** An empty file in the folder of a read replica. */
    static final String READER = "reader";

    /** An empty file in the folder of a node that is no initial member, whatever its number. */
    static final String JOINED_LATER = "joined-later";

    static final Duration STOP_MAX = Duration.ofSeconds(60);

    private static final Pattern PEER_ADDRESS = Pattern.compile(".+:(\\d{1,5})");

    BackgroundProcess process() {
        return new BackgroundProcess(folder.file("node.pid"), folder.file("node.log"), "quarkus-run.jar");
    }

    boolean runs() {
        return process().pid().isPresent();
    }

    boolean isReader() {
        return folder.has(READER);
    }

    String name() {
        return "node " + number;
    }

    String peerAddress() {
        return Loopback.address(ports.peer());
    }

    /** The cluster's ports when this node helped to create it. Empty for a new node, and for one that has joined later. */
    Optional<LocalPorts> portsAtCreation() {
        JsonNode identity = folder.read("identity.json").flatMap(Json::parse).orElseGet(Json::object);
        for (JsonNode member : identity.at("/beginning/configuration/members")) {
            Matcher address = PEER_ADDRESS.matcher(member.path("address").asString());
            if (member.path("memberId").equals(identity.path("memberId")) && address.matches()) {
                return Optional.of(new LocalPorts(Integer.parseInt(address.group(1)) - new LocalPorts(number).peer()));
            }
        }
        return Optional.empty();
    }

    /** Fails with the end of the log if the node does not run. */
    void checkRuns(Terminal terminal) {
        if (!runs()) {
            terminal.note(process().logTail());
            throw Caller.failure(
                    name() + " has stopped; its log is " + process().logFile());
        }
    }

    void stop(Terminal terminal) {
        if (!process().stop(STOP_MAX)) {
            terminal.note("Node " + number + " did not stop within " + STOP_MAX.toSeconds() + " s and is killed.");
            process().kill(postmaster());
        }
    }

    /** Kills the node and its PostgreSQL. */
    void kill() {
        if (!runs()) {
            throw Caller.failure(name() + " does not run");
        }
        process().kill(postmaster());
    }

    AdminClient admin() {
        return AdminClients.of(
                new UrlTransport(null),
                URI.create(Loopback.http(ports.admin())),
                () -> TextFiles.read(folder.file("admin-header")));
    }

    /** Empty while the node does not answer. */
    Optional<MembershipView> membership() {
        try {
            return Optional.of(admin().within(Loopback.ANSWER_MAX).membership());
        } catch (Failure noAnswer) {
            return Optional.empty();
        }
    }

    Readiness readiness() {
        return Readiness.of(Loopback.get(ports.admin(), Readiness.PATH));
    }

    JsonNode status() {
        return Loopback.get(ports.http(), "/v1/status");
    }

    /** The node's lines in the output of {@code status}. Scripts parse them. */
    Stream<String> report() {
        Optional<Long> pid = process().pid();
        if (pid.isEmpty()) {
            return Stream.of(name() + "  stopped");
        }
        JsonNode status = status();
        return Stream.of(
                "%s  %-8s leader=%s decided=%s applied=%s  pid %s"
                        .formatted(
                                name(),
                                status.path("role").asString(),
                                status.path("leader"),
                                status.path("decidedIndex").asString(),
                                status.path("appliedIndex").asString(),
                                pid.get()),
                "        " + Loopback.postgres(ports),
                "        " + Loopback.http(ports.http()) + "  (status: /v1/status, SQL: /v1/sql)",
                "        " + Loopback.http(ports.admin()) + "  (admin API: /admin/v1/membership, metrics: /q/metrics)");
    }

    /** PostgreSQL's main process, if it runs. Its file may be old, so the id in it may belong to another program. */
    private ProcessHandle[] postmaster() {
        Path data = folder.file("postgresql/pgdata");
        try (BufferedReader lines = Files.newBufferedReader(data.resolve("postmaster.pid"), ISO_8859_1)) {
            long pid = Long.parseLong(Objects.requireNonNullElse(lines.readLine(), ""));
            boolean isOwn = Files.isSameFile(Path.of("/proc/" + pid + "/cwd"), data);
            return ProcessHandle.of(pid).filter(_ -> isOwn).stream().toArray(ProcessHandle[]::new);
        } catch (IOException | NumberFormatException stopped) {
            return new ProcessHandle[0];
        }
    }
}
