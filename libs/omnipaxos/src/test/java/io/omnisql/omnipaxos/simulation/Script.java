package io.omnisql.omnipaxos.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs commands on a group of replicas. A line has one command or several with {@code /} between them, and {@code #}
 * starts a comment. The output of the commands follows in lines that start with {@code >}.
 *
 * <pre>
 * nodes 3 [retained BYTES] [catchup ENTRIES]   starts nodes 1 to 3
 * candidate 1                node 1 tries to become the leader
 * elect 1                    the same, and delivers all messages
 * propose 1 "a"              proposes an entry at node 1
 * read 1                     starts a linearizable read at node 1
 * deliver KIND|all [to 2]    delivers matching messages, including those that they cause
 * drop KIND|all [to 2]       drops matching messages
 * keep KIND [to 2]           removes matching messages and stores them for replay
 * replay                     delivers the stored messages, each time again
 * messages                   prints the undelivered messages
 * hold 1 / persist 1         stops and continues the disk writes of node 1
 * join 4                     adds node 4 with an empty disk
 * reconfigure 1 2 3 4        proposes the replicas 2, 3 and 4 at node 1
 * trim 1 5                   trims the log of node 1 below slot 5
 * install 1 2                installs a snapshot of node 2 at node 1
 * crash 1 / restart 1        stops and starts node 1
 * cut 1 2 / heal             cuts the link between nodes 1 and 2, and heals all links
 * tick 5 / run 5             advances all clocks by 5 ticks, without and with the delivery of messages
 * logs                       prints the state of every node
 * </pre>
 *
 * A kind is the lower-case name of a message type. {@code accept} means AcceptDecide, and {@code heartbeat} means both
 * heartbeat messages.
 */
final class Script {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final List<String> rendered = new ArrayList<>();

    private Script() {}

    /** Returns the script with its current output. */
    static String render(String text) {
        Script script = new Script();
        text.lines().filter(line -> !line.startsWith(">")).forEach(script::line);
        return String.join("\n", script.rendered) + "\n";
    }

    private void line(String line) {
        rendered.add(line);
        String commands = line.replaceFirst("#.*", "");
        for (String command : commands.split(" / ", -1)) {
            if (!command.isBlank()) {
                run(words(command), line);
            }
        }
        cluster.takePrinted().forEach(each -> rendered.add("> " + each));
    }

    private static List<String> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(each -> each.group(1) == null ? each.group(2) : each.group(1))
                .toList();
    }

    private void run(List<String> words, String line) {
        try {
            run(words);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("At \"" + line + "\": " + failure.getMessage(), failure);
        }
    }

    private void run(List<String> words) {
        switch (words.getFirst()) {
            case "nodes" ->
                cluster.start(number(words, 1), option(words, "retained", 1 << 20), option(words, "catchup", 100));
            case "candidate" -> cluster.candidate(number(words, 1));
            case "elect" -> {
                cluster.candidate(number(words, 1));
                cluster.deliver("all", 0);
            }
            case "propose" -> cluster.propose(number(words, 1), words.get(2));
            case "read" -> cluster.read(number(words, 1));
            case "deliver" -> cluster.deliver(words.get(1), option(words, "to", 0));
            case "drop" -> cluster.drop(words.get(1), option(words, "to", 0));
            case "keep" -> cluster.keep(words.get(1), option(words, "to", 0));
            case "replay" -> cluster.replay();
            case "messages" -> cluster.printMessages();
            default -> runOnNodes(words);
        }
    }

    private void runOnNodes(List<String> words) {
        switch (words.getFirst()) {
            case "hold" -> cluster.hold(number(words, 1));
            case "persist" -> cluster.persist(number(words, 1));
            case "crash" -> cluster.crash(number(words, 1));
            case "restart" -> cluster.restart(number(words, 1));
            case "cut" -> cluster.cut(number(words, 1), number(words, 2));
            case "join" -> cluster.join(number(words, 1));
            case "reconfigure" ->
                cluster.reconfigure(
                        number(words, 1),
                        words.subList(2, words.size()).stream()
                                .map(Long::valueOf)
                                .toList());
            case "trim" -> cluster.trim(number(words, 1), number(words, 2));
            case "install" -> cluster.install(number(words, 1), number(words, 2));
            case "heal" -> cluster.heal();
            case "tick" -> cluster.ticks(number(words, 1), false);
            case "run" -> cluster.ticks(number(words, 1), true);
            case "logs" -> cluster.printLogs();
            default -> throw new IllegalArgumentException("No such command: " + words.getFirst());
        }
    }

    private static int number(List<String> words, int place) {
        return Integer.parseInt(words.get(place));
    }

    private static int option(List<String> words, String name, int otherwise) {
        int place = words.indexOf(name);
        return place < 0 ? otherwise : number(words, place + 1);
    }
}
