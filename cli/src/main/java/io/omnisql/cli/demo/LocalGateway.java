package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.BackgroundProcess;
import io.omnisql.cli.system.Deadline;
import io.omnisql.cli.system.Installation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A gateway of the local cluster. Its folder has only its log and its process id. */
record LocalGateway(LocalCluster cluster, int number) {
    static final int COUNT_MAX = 4;

    /** The ports between those of two gateways are the nodes'. */
    private static final int PORT_DISTANCE = 10;

    /** Also those that do not exist. */
    static List<LocalGateway> possible(LocalCluster cluster) {
        return IntStream.rangeClosed(1, COUNT_MAX)
                .mapToObj(number -> new LocalGateway(cluster, number))
                .toList();
    }

    static List<LocalGateway> existing(LocalCluster cluster) {
        return possible(cluster).stream()
                .filter(gateway -> gateway.folder().exists())
                .toList();
    }

    /** The word by which commands name it. */
    String name() {
        return number == 1 ? "gateway" : "gateway-" + number;
    }

    DataFolder folder() {
        return cluster.folder().child("gateway-" + number);
    }

    LocalPorts ports() {
        return cluster.ports().plus(PORT_DISTANCE * (number - 1));
    }

    BackgroundProcess process() {
        return new BackgroundProcess(folder().file("gateway.pid"), folder().file("gateway.log"), "quarkus-run.jar");
    }

    /** Starts it unless it runs. */
    void launch() {
        if (process().pid().isEmpty()) {
            Loopback.checkFree(name(), ports().sql(), ports().http(), ports().admin());
            Installation installation = cluster.caller().installation();
            process().start(installation.launchInBackground("node").with(environment()), installation.home());
        }
    }

    void awaitReady() {
        Caller caller = cluster.caller();
        Deadline deadline = caller.deadline();
        while (!Loopback.get(ports().admin(), "/q/health/ready")
                .path("status")
                .asString()
                .equals("UP")) {
            if (process().pid().isEmpty() || !deadline.pause(Caller.POLL)) {
                caller.terminal().note(process().logTail());
                throw Caller.failure(name() + " has stopped, or is not ready after " + caller.readySeconds()
                        + " s; its log is " + process().logFile());
            }
        }
    }

    void stop() {
        if (!process().stop(LocalNode.STOP_MAX)) {
            process().kill();
        }
    }

    void delete() {
        stop();
        folder().delete();
    }

    Stream<String> report() {
        return process()
                .pid()
                .map(pid -> Stream.of(
                        name() + "  pid " + pid,
                        "        " + Loopback.postgres(ports()),
                        "        " + Loopback.http(ports().http()) + "  (SQL: /v1/sql)",
                        "        " + Loopback.http(ports().admin()) + "  (metrics: /q/metrics)"))
                .orElseGet(() -> Stream.of(name() + "  stopped"));
    }

    private Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>();
        variables.put(
                "OMNISQL_GATEWAY_MEMBERS",
                cluster.nodes().stream().map(LocalNode::peerAddress).collect(Collectors.joining(",")));
        variables.put("OMNISQL_GATEWAY_STOP_TIMEOUT", "0s"); // Whoever stops it here does not want to wait.
        variables.put(
                "OMNISQL_PEER_SECRET_FILE",
                cluster.folder().file(DataFolder.PEER_SECRET).toString());
        variables.put("OMNISQL_SQL_PORT", Integer.toString(ports().sql()));
        variables.put("OMNISQL_HTTP_PORT", Integer.toString(ports().http()));
        variables.put("OMNISQL_ADMIN_PORT", Integer.toString(ports().admin()));
        variables.replaceAll((_, value) -> value.replace("$", "\\$")); // A dollar sign would begin an expression.
        return variables;
    }
}
