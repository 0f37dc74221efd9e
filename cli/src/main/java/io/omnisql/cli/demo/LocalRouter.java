package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.BackgroundProcess;
import io.omnisql.cli.system.Deadline;
import io.omnisql.cli.system.Installation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The router of the local sharded database. Its files are in the database's folder. */
record LocalRouter(Caller caller, DataFolder folder, LocalPorts ports) {
    static final String SECRET = "router-secret";

    private static final String SETTINGS = "router.properties";
    private static final String DATA = "router";
    private static final String PID = "router.pid";
    private static final String LOG = "router.log";

    BackgroundProcess process() {
        return new BackgroundProcess(folder.file(PID), folder.file(LOG), "RouterMain");
    }

    /** Writes the settings, which a running router reads again. It empties the groups above {@code kept}. */
    void configure(List<LocalCluster> groups, int kept) {
        List<String> lines = new ArrayList<>();
        lines.add(setting("data-folder", folder.file(DATA)));
        lines.add(setting("secret-file", folder.file(SECRET)));
        lines.add(setting("sql.port", ports.sql()));
        lines.add(setting("admin.port", ports.admin()));
        lines.add(setting(
                "retired-groups",
                IntStream.rangeClosed(kept + 1, groups.size())
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","))));
        folder.read(DataFolder.POSTGRES_PROGRAMS)
                .ifPresent(path -> lines.add(setting("postgres.programs-folder", path)));
        folder.read(DataFolder.POSTGRES_VERSION).ifPresent(major -> lines.add(setting("postgres.version", major)));
        for (int i = 0; i < groups.size(); i++) {
            String addresses = groups.get(i).possibleNodes().stream()
                    .map(node -> Loopback.address(node.ports().sql()))
                    .collect(Collectors.joining(","));
            lines.add(setting("groups." + (i + 1), addresses));
        }
        folder.write(SETTINGS, String.join("\n", lines));
    }

    /** Starts the router unless it runs, and waits until it is ready. */
    void start() {
        if (process().pid().isEmpty()) {
            Loopback.checkFree("the router", ports.sql(), ports.admin());
            Installation installation = caller.installation();
            process()
                    .start(
                            installation
                                    .launchInBackground("router")
                                    .with(folder.file(SETTINGS).toString()),
                            installation.home());
        }
        await("/q/health/ready", answer -> answer.path("status").asString().equals("UP"));
    }

    /** Waits until the router reports the group in one of these states. */
    void awaitGroup(int number, Set<String> states) {
        await(
                "/v1/groups",
                groups -> groups.valueStream()
                        .anyMatch(group -> group.path("number").asInt() == number
                                && states.contains(group.path("state").asString())));
    }

    /** Whether it has ended because a cluster with data cannot become a group. That cluster is then unchanged. */
    boolean hasRefusedFirstGroup() {
        return process().pid().isEmpty() && process().logTail().contains("cannot become group 1");
    }

    void stop() {
        if (!process().stop(LocalNode.STOP_MAX)) {
            process().kill();
        }
    }

    void deleteFiles() {
        folder.deleteEntries(DATA, SECRET, SETTINGS, PID, LOG);
    }

    Stream<String> report() {
        return process()
                .pid()
                .map(pid -> Stream.of(
                        "router  pid " + pid,
                        "        " + Loopback.postgres(ports),
                        "        " + Loopback.http(ports.admin()) + "  (metrics: /q/metrics)"))
                .orElseGet(() -> Stream.of("router  stopped"));
    }

    private void await(String route, Predicate<JsonNode> condition) {
        Deadline deadline = caller.deadline();
        while (!condition.test(Loopback.get(ports.admin(), route))) {
            if (process().pid().isEmpty() || !deadline.pause(Caller.POLL)) {
                caller.terminal().note(process().logTail());
                throw Caller.failure("the router has stopped, or is not ready after " + caller.readySeconds()
                        + " s; its log is " + folder.file(LOG));
            }
        }
    }

    private static String setting(String key, Object value) {
        return "omnisql.router." + key + "="
                + value.toString().replace("\\", "\\\\").replace("\n", "\\n");
    }
}
