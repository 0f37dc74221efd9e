package io.omnisql.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Network namespaces on one bridge, without a connection to this machine's network. Each lasts as long as a process that holds it. */
final class Network {
    private final List<Process> holders = new ArrayList<>();

    /** Whether this user and this kernel can create one. */
    static boolean isPossible() throws Exception {
        String trial = "unshare --net sh -c 'ip link add name hub type bridge && ip link add type veth'";
        return System.getProperty("user.name").equals("root") && succeeds(trial);
    }

    /** An address from the range for documentation. Machines count from 1. */
    static String address(int machine) {
        return "192.0.2." + machine;
    }

    /** The first machine also has the bridge. */
    void create(int machines) throws Exception {
        for (int machine = 1; machine <= machines; machine++) {
            Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
            holders.add(holder);
            assertThat(holder.getInputStream().read())
                    .as("the namespace exists")
                    .isNotNegative();
            if (machine == 1) {
                ip(1, "link add name hub up type bridge");
            }
            ip(
                    1,
                    "link add name port%d up master hub type veth peer name eth0 netns %d"
                            .formatted(machine, holder.pid()));
            ip(machine, "address add " + address(machine) + "/24 dev eth0");
            ip(machine, "link set eth0 up");
            ip(machine, "link set lo up");
        }
    }

    /** The words before a command that is to run on the machine. */
    List<String> enter(int machine) {
        return List.of("nsenter", "--net=" + namespace(holders.get(machine - 1).pid()));
    }

    /** Kills all programs of the machine, as a power loss does. */
    void crash(int machine) {
        long holder = holders.get(machine - 1).pid();
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            List<ProcessHandle> left = ProcessHandle.allProcesses()
                    .filter(each -> each.pid() != holder && sharesNetwork(each.pid(), holder))
                    .toList();
            left.forEach(ProcessHandle::destroyForcibly);
            return left.isEmpty();
        });
    }

    void destroy() {
        IntStream.rangeClosed(1, holders.size()).forEach(this::crash);
        holders.forEach(Process::destroy);
    }

    private static boolean sharesNetwork(long pid, long holder) {
        try {
            return Files.isSameFile(namespace(pid), namespace(holder))
                    && !Files.isSameFile(
                            namespace(pid), namespace(ProcessHandle.current().pid()));
        } catch (IOException ended) {
            return false;
        }
    }

    private static Path namespace(long pid) {
        return Path.of("/proc/" + pid + "/ns/net");
    }

    private void ip(int machine, String arguments) throws Exception {
        assertThat(succeeds(String.join(" ", enter(machine)) + " ip " + arguments))
                .as(arguments)
                .isTrue();
    }

    private static boolean succeeds(String line) throws Exception {
        Process process = new ProcessBuilder("sh", "-c", line)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return process.waitFor(Duration.ofMinutes(1)) && process.exitValue() == 0;
    }
}
