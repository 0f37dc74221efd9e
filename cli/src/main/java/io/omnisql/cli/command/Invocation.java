package io.omnisql.cli.command;

import io.omnisql.admin.client.Json;
import io.omnisql.cli.cluster.Cluster;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Program;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** What all commands need during one run: the options, the cluster that they name, and the output. */
final class Invocation implements AutoCloseable {
    private final GlobalOptions options = new GlobalOptions();
    private final Installation installation;
    private final Terminal terminal;
    private @Nullable Cluster cluster;

    Invocation(Installation installation, Terminal terminal) {
        this.installation = installation;
        this.terminal = terminal;
    }

    GlobalOptions options() {
        return options;
    }

    Installation installation() {
        return installation;
    }

    Terminal terminal() {
        return terminal;
    }

    /** For commands that act on one cluster. If the user has named a sharded database, it says which group that is. */
    Cluster cluster() {
        if (cluster == null && !wantsJson()) {
            database().remark().ifPresent(terminal::note);
        }
        return database();
    }

    /** Like {@link #cluster}, without the remark about the group, for commands that concern all groups. */
    Cluster database() {
        if (cluster == null) {
            cluster = options.findCluster(installation);
        }
        return cluster;
    }

    Survey survey() {
        return Survey.of(cluster());
    }

    /** The node with this name or member id. For null it is the only node, or else the leader if that answers. */
    Node node(@Nullable String chosen) {
        if (chosen != null) {
            return Survey.node(cluster(), chosen);
        }
        List<Node> nodes = cluster().nodes();
        return nodes.size() == 1 ? nodes.getFirst() : survey().best().node();
    }

    /** Like {@link #node}, but never chooses among several nodes. */
    Node namedNode(@Nullable String chosen) {
        if (chosen == null && cluster().nodes().size() > 1) {
            throw new Failure(
                    ExitCode.USAGE, "Name one of these nodes: " + cluster().names());
        }
        return node(chosen);
    }

    /** Begins work that may take this long, unless the user has given a timeout. */
    Progress progress(Duration usual) {
        Integer seconds = options.timeoutSeconds;
        return new Progress(terminal, seconds == null ? usual : Duration.ofSeconds(seconds));
    }

    /** Prints the result of the command: {@code value} as JSON for scripts, or {@code text} for people. */
    void print(Object value, Object text) {
        terminal.out().println(wantsJson() ? Json.text(value) : Terminal.printable(text.toString()));
    }

    /** Prints a failure, in the form of the admin API if the user wants JSON, and returns its exit code. */
    int report(Failure failure) {
        if (wantsJson()) {
            ObjectNode body = Json.object();
            body.putObject("error").put("code", failure.code()).put("message", failure.getMessage());
            terminal.err().println(Json.text(body));
        } else {
            terminal.note(installation.command() + ": " + failure.getMessage());
        }
        return failure.exitCode().number();
    }

    /** Continues as another program. */
    void handOver(Program program) {
        close();
        program.replaceThisProcess();
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private boolean wantsJson() {
        return options.format == GlobalOptions.Format.json;
    }
}
