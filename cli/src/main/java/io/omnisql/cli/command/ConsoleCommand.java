package io.omnisql.cli.command;

import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "console",
        abbreviateSynopsis = true,
        description = "Open the web console in a browser. On Kubernetes, forward a port to it until Ctrl+C.")
final class ConsoleCommand implements Runnable {
    private final Invocation invocation;

    @Parameters(arity = "0..1", paramLabel = "NODE", description = "Its name or member id. Default: the leader.")
    @Nullable
    String chosen;

    @Option(names = "--no-browser", description = "Only print the address.")
    boolean onlyPrints;

    ConsoleCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        Node.WebConsole console = invocation.node(chosen).console();
        invocation.print(Map.of("url", console.url()), console.url());
        invocation.terminal().out().flush();
        if (!onlyPrints && invocation.terminal().isInteractive()) {
            openBrowser(console.url());
        }
        console.forwarder().ifPresent(this::awaitEnd);
    }

    private void openBrowser(String url) {
        try {
            new ProcessBuilder("xdg-open", url)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.DISCARD)
                    .start()
                    .getOutputStream()
                    .close();
        } catch (IOException e) {
            invocation.terminal().note("Cannot run xdg-open. Open the address in your browser.");
        }
    }

    private void awaitEnd(Process forwarder) {
        if (invocation.terminal().isInteractive()) {
            invocation.terminal().note("Forwarding until Ctrl+C. Log in with a database role and its password.");
        }
        try {
            // kubectl reports each connection that a browser drops, and would block on a full pipe.
            forwarder.getErrorStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw Failure.cannot("read from kubectl", e);
        }
        if (forwarder.onExit().join().exitValue() != 0) {
            throw new Failure(ExitCode.UNREACHABLE, "kubectl no longer forwards the port. Run the command again");
        }
    }
}
