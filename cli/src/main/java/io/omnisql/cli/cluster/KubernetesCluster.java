package io.omnisql.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.admin.client.Json;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Program;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An {@code OmniSqlCluster}. All access goes through the user's kubectl, and so has the user's credentials and rights. */
public final class KubernetesCluster implements Cluster {
    private static final String RESOURCE = "omnisqlclusters.omnisql.io";

    private final Program kubectl;
    private final String name;
    private final List<Pod> pods = new CopyOnWriteArrayList<>();
    private final Map<String, String> secretValues = new ConcurrentHashMap<>();

    private KubernetesCluster(Program kubectl, String name) {
        this.kubectl = kubectl;
        this.name = name;
    }

    /** The cluster with this name; if that is null, the only one of the namespace. {@code kubectl} has the user's options. */
    public static KubernetesCluster find(Program kubectl, @Nullable String wanted) {
        List<String> names = new ArrayList<>();
        items(kubectl.with("get", RESOURCE))
                .forEach(item -> names.add(item.at("/metadata/name").asString()));
        var cluster = new KubernetesCluster(kubectl, choose(names, wanted));
        // A signal to this process alone would leave the port forwarders behind.
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        for (JsonNode pod : items(cluster.getPods())) {
            cluster.pods.add(new Pod(cluster, pod));
        }
        if (cluster.pods.isEmpty()) {
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    "The cluster %1$s has no pods. See why with: kubectl describe osc %1$s".formatted(cluster.name));
        }
        return cluster;
    }

    @Override
    public String description() {
        return "the cluster " + name + " on Kubernetes";
    }

    @Override
    public List<Node> nodes() {
        return List.copyOf(pods);
    }

    @Override
    public void checkVersionIsUnmanaged() {
        throw new Failure(
                ExitCode.USAGE,
                "On Kubernetes the operator upgrades PostgreSQL. Change spec.postgresql.version of osc/" + name);
    }

    @Override
    public void checkMembersAreUnmanaged() {
        throw new Failure(
                ExitCode.USAGE,
                "On Kubernetes the operator changes the members. Use: kubectl scale osc/" + name + " --replicas=N");
    }

    @Override
    public Map<String, Supplier<String>> diagnostics() {
        return Map.of(
                "kubernetes/cluster.json", kubectl.with("get", RESOURCE, name, "--output=json")::output,
                "kubernetes/pods.json", getPods().with("--output=json")::output,
                "kubernetes/objects.txt",
                        kubectl.with("get", "statefulsets,services,persistentvolumeclaims", "--output=wide", selector())
                                ::output,
                "kubernetes/events.txt", this::events);
    }

    @Override
    public void close() {
        pods.forEach(Pod::close);
    }

    Program kubectl() {
        return kubectl;
    }

    String token() {
        return secret(name + "-admin-token", "token").strip();
    }

    String authorities() {
        return secret(name + "-tls", "ca\\.crt");
    }

    private String secret(String secret, String key) {
        return secretValues.computeIfAbsent(secret, _ -> {
            try {
                String encoded = kubectl.with("get", "secret", secret, "--output=jsonpath={.data." + key + "}")
                        .output();
                return new String(Base64.getMimeDecoder().decode(encoded), UTF_8);
            } catch (Failure refused) {
                throw new Failure(
                        ExitCode.UNAUTHORIZED, "Cannot read the Secret " + secret + ". " + refused.getMessage());
            }
        });
    }

    /** Events have no labels, so they are selected by the names of their objects. */
    private String events() {
        var ownObject = Pattern.compile("^LAST SEEN|/(data-)?" + Pattern.quote(name) + "[-\\s]");
        return kubectl.with("get", "events", "--sort-by=.lastTimestamp")
                .output()
                .lines()
                .filter(ownObject.asPredicate())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private Program getPods() {
        return kubectl.with(
                "get",
                "pods",
                selector() + ",app.kubernetes.io/name=omnisql,app.kubernetes.io/component in (node,reader)");
    }

    private String selector() {
        return "--selector=app.kubernetes.io/instance=" + name;
    }

    private static String choose(List<String> names, @Nullable String wanted) {
        if (names.isEmpty()) {
            throw new Failure(ExitCode.UNREACHABLE, "The namespace has no OmniSqlCluster. Choose another with -n");
        }
        if (wanted == null ? names.size() > 1 : !names.contains(wanted)) {
            throw new Failure(
                    ExitCode.USAGE, "Choose one of these clusters with --cluster: " + String.join(", ", names));
        }
        return wanted == null ? names.getFirst() : wanted;
    }

    private static JsonNode items(Program get) {
        try {
            return Json.parse(get.with("--output=json").output())
                    .orElseThrow(() -> new Failure(ExitCode.FAILED, "kubectl has printed no JSON"))
                    .path("items");
        } catch (Failure failed) {
            throw new Failure(ExitCode.UNREACHABLE, failed.getMessage());
        }
    }
}
