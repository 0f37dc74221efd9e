package io.omnisql.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Transport;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A node on Kubernetes. Its ports are reached by {@code kubectl port-forward}, which network policies do not restrict. */
final class Pod implements Node {
    private static final int ADMIN_PORT = 9000;
    private static final int HTTP_PORT = 8080;
    private static final long FORWARD_SECONDS_MAX = 30;
    private static final Pattern FORWARDING = Pattern.compile("Forwarding from 127\\.0\\.0\\.1:(\\d+)");

    private final KubernetesCluster cluster;
    private final JsonNode resource;

    // Guarded by this.
    private @Nullable Process forwarder;
    private @Nullable AdminClient admin;

    Pod(KubernetesCluster cluster, JsonNode resource) {
        this.cluster = cluster;
        this.resource = resource;
    }

    @Override
    public String name() {
        return resource.at("/metadata/name").asString();
    }

    @Override
    public synchronized AdminClient admin() {
        // kubectl ends when the pod has refused a connection, for example while it restarts.
        if (admin == null || forwarder == null || !forwarder.isAlive()) {
            URI address = URI.create(forward(ADMIN_PORT));
            Transport http = AdminClients.trusting(isEncrypted() ? cluster.authorities() : null);
            admin = AdminClients.of(http, address, cluster::token);
        }
        return admin;
    }

    @Override
    public Program logs(Log log, int lines, boolean follows) {
        String container = log == Log.NODE ? "node" : "postgres";
        return cluster.kubectl()
                .with("logs", name(), "--container=" + container, "--tail=" + lines, "--follow=" + follows);
    }

    @Override
    public Program psql(boolean isInteractive) {
        return cluster.kubectl()
                .with("exec", "--stdin", "--tty=" + isInteractive, name(), "--container=node", "--", "psql");
    }

    @Override
    public synchronized WebConsole console() {
        String address = forward(HTTP_PORT);
        return new WebConsole(address + "/console/", Optional.ofNullable(forwarder));
    }

    synchronized void close() {
        if (forwarder != null) {
            forwarder.descendants().forEach(ProcessHandle::destroy); // kubectl may be a wrapper.
            forwarder.destroy();
        }
    }

    private boolean isEncrypted() {
        return resource.at("/spec/containers").findValuesAsString("scheme").contains("HTTPS");
    }

    /** Forwards this port in place of the previous one, and returns its URL. The nodes' certificate has the name localhost. */
    private String forward(int podPort) {
        close();
        admin = null;
        Process process = cluster.kubectl()
                .with("port-forward", "--address=127.0.0.1", "pod/" + name(), ":" + podPort)
                .start();
        forwarder = process;
        var port = new CompletableFuture<Integer>();
        Thread.ofPlatform().daemon().start(() -> watch(process, port));
        try {
            return (isEncrypted() ? "https" : "http") + "://localhost:"
                    + port.orTimeout(FORWARD_SECONDS_MAX, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            String reason = e.getCause() instanceof IOException failed ? failed.getMessage() : "timeout";
            throw new Failure(ExitCode.UNREACHABLE, "kubectl cannot forward a port to " + name() + ": " + reason);
        }
    }

    /** Reads to the end, because kubectl prints a line for each connection and would block on a full pipe. */
    private static void watch(Process process, CompletableFuture<Integer> port) {
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher forwarding = FORWARDING.matcher(line);
                if (forwarding.find()) {
                    port.complete(Integer.valueOf(forwarding.group(1)));
                }
            }
            port.completeExceptionally(
                    new IOException(new String(process.getErrorStream().readNBytes(4096), UTF_8).strip()));
        } catch (IOException e) {
            port.completeExceptionally(e);
        }
    }
}
