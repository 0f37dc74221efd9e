package io.omnisql.operator.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.operator.plan.model.Configuration;
import io.omnisql.operator.plan.model.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A fake admin API of all nodes of one cluster. Node N listens on the address that ends in 10+N. Its state belongs to
 * its disk.
 */
final class FakeNodes implements AutoCloseable {
    /** Nodes with this image run the old engine. */
    static final String OLD_IMAGE = "omnisql/node:old";

    private static final int FIRST_ADDRESS = 10;

    private final ObjectMapper json = new ObjectMapper();
    private final List<HttpServer> servers = new ArrayList<>();
    private final String network;
    private final FakeServerCertificate certificate = new FakeServerCertificate();
    private final Map<Integer, Disk> running = new TreeMap<>();
    private final Map<String, Disk> disks = new HashMap<>();
    private final List<String> calls = new ArrayList<>();
    private final Map<String, JsonNode> roles = new TreeMap<>();
    private final Map<String, String> refusedRoles = new HashMap<>();
    private final FakeDatabases databases = new FakeDatabases();
    private final FakeBackups backups = new FakeBackups();
    private final String hosts;
    private @Nullable String restore;
    private @Nullable String promotion;
    private @Nullable Configuration configuration;
    private String clusterUid = UUID.randomUUID().toString();
    private long leader = 1;
    private String leaderActivity = "primary";
    private boolean refusesRecovery;
    private long preparedTransactions;
    private boolean refusesJoins;
    private boolean refusesHandOvers;
    private int parametersStatus = 200;
    private Object parametersAnswer = Map.of();
    private Map<String, Long> space = Map.of();

    private static final class Disk {
        private final String incarnation;
        private String state = "Joining";
        private @Nullable Long memberId;
        private boolean silent;
        private boolean draining;
        private boolean hasOldData;
        private boolean runsOldImage;
        private @Nullable Former former;

        private Disk(String incarnation) {
            this.incarnation = incarnation;
        }

        private boolean migrates() {
            return hasOldData && !runsOldImage;
        }
    }

    /** The last known state of a node that is no member of the recovered cluster. */
    private record Former(String clusterUid, @Nullable Configuration configuration) {}

    /** Listens on 127.0.0.x and a free port. */
    FakeNodes(String hosts, boolean encrypted) throws IOException {
        this.hosts = hosts;
        this.network = "127.0.0.";
        listen(new InetSocketAddress("0.0.0.0", 0), encrypted);
    }

    /**
     * Listens in the cluster's own network, so that several clusters can use the same port. The network is the address
     * prefix with its last dot.
     */
    FakeNodes(String hosts, String network, int nodes, int port) throws IOException {
        this.hosts = hosts;
        this.network = network;
        for (int ordinal = 0; ordinal < nodes; ordinal++) {
            listen(new InetSocketAddress(address(ordinal), port), true);
        }
    }

    private void listen(InetSocketAddress address, boolean encrypted) throws IOException {
        HttpServer server;
        if (encrypted) {
            var https = HttpsServer.create(address, 0);
            https.setHttpsConfigurator(new HttpsConfigurator(certificate.context()));
            server = https;
        } else {
            server = HttpServer.create(address, 0);
        }
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/admin/v1/", this::handle);
        server.createContext("/q/health/ready", this::readiness);
        server.createContext("/v1/sql", this::countPreparedTransactions);
        server.start();
        servers.add(server);
    }

    int port() {
        return servers.getFirst().getAddress().getPort();
    }

    /** Replaces the certificate for new connections. */
    void mount(KeyedCertificate mounted) {
        certificate.show(mounted);
    }

    String address(int ordinal) {
        return network + (FIRST_ADDRESS + ordinal);
    }

    synchronized List<String> calls() {
        return List.copyOf(calls);
    }

    /** Returns the last accepted request for each database role. */
    synchronized Map<String, JsonNode> roles() {
        return Map.copyOf(roles);
    }

    /** Makes the database refuse every change of this role with this message. */
    synchronized void refuseRole(String name, String message) {
        refusedRoles.put(name, message);
    }

    FakeDatabases databases() {
        return databases;
    }

    FakeBackups backups() {
        return backups;
    }

    /** The nodes report this about a restore, and do not bootstrap. */
    synchronized void reportRestore(String problem) {
        restore = problem;
    }

    /** The nodes are a standby cluster that answers reads, until {@link #finishRestore}. */
    synchronized void followArchive() {
        promotion = "none";
    }

    synchronized boolean isReady(int ordinal) {
        return promotion != null || votes(ordinal);
    }

    /** The running nodes become a cluster with this uid. */
    synchronized void finishRestore(String uid) {
        restore = null;
        promotion = null;
        clusterUid = uid;
        bootstrap(running.size());
    }

    /** Sets the number of open prepared transactions. */
    synchronized void prepareTransactions(long count) {
        preparedTransactions = count;
    }

    /** Starts the node with that ordinal on that disk. Old data are migrated once all their nodes run a new image. */
    synchronized void start(int ordinal, String name, String image) {
        var disk = disks.computeIfAbsent(name, Disk::new);
        disk.runsOldImage = image.equals(OLD_IMAGE);
        disk.hasOldData |= disk.runsOldImage;
        running.put(ordinal, disk);
        if (disks.values().stream().allMatch(other -> other.migrates() && running.containsValue(other))) {
            disks.values().forEach(other -> other.hasOldData = false);
        }
    }

    synchronized void stop(int ordinal) {
        var stopped = running.remove(ordinal);
        if (stopped != null) {
            stopped.draining = false; // This state is not persistent.
        }
        if (stopped != null && stopped.memberId != null && stopped.memberId == leader) {
            running.values().stream()
                    .filter(disk -> disk.state.equals("Voting") && !disk.migrates())
                    .flatMap(disk -> Optional.ofNullable(disk.memberId).stream())
                    .findFirst()
                    .ifPresent(successor -> leader = successor);
        }
    }

    synchronized boolean votes(int ordinal) {
        var disk = running.get(ordinal);
        return disk != null && !disk.silent && !disk.draining && !disk.migrates() && disk.state.equals("Voting");
    }

    /** Returns the ordinals of the nodes that vote. */
    synchronized List<Integer> voters() {
        return running.keySet().stream().filter(this::votes).toList();
    }

    /** Makes the node unreachable. */
    synchronized void silence(int ordinal) {
        Objects.requireNonNull(running.get(ordinal)).silent = true;
    }

    /** Makes all nodes reachable again. */
    synchronized void restore() {
        disks.values().forEach(disk -> disk.silent = false);
    }

    /** Nodes refuse to form a new cluster, because they reach others that the operator does not reach. */
    synchronized void refuseRecovery() {
        refusesRecovery = true;
    }

    /** Turns the initial members into voters once all of them run. */
    synchronized void bootstrap(int initialMembers) {
        if (configuration != null || restore != null || promotion != null || running.size() < initialMembers) {
            return;
        }
        List<Member> members = new ArrayList<>();
        running.forEach((ordinal, disk) -> {
            disk.state = "Voting";
            disk.memberId = ordinal + 1L;
            members.add(new Member(ordinal + 1L, disk.incarnation, hosts.formatted(ordinal), 0));
        });
        configuration = new Configuration(1, initialMembers + 1L, members);
    }

    private static int ordinal(HttpExchange exchange) {
        return exchange.getLocalAddress().getAddress().getAddress()[3] - FIRST_ADDRESS;
    }

    private void answer(HttpExchange exchange, int status, Object body) throws IOException {
        byte[] answer = json.writeValueAsBytes(body);
        exchange.sendResponseHeaders(status, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }

    /** Sets what all nodes report about their file systems. */
    synchronized void reportSpace(long sizeMib, long freeMib) {
        space = Map.of("diskSizeBytes", sizeMib << 20, "diskFreeBytes", freeMib << 20);
    }

    /** Sets the answer to every check of parameters. */
    synchronized void answerParameterChecks(int status, Object body) {
        parametersStatus = status;
        parametersAnswer = body;
    }

    /** Makes the leader stay, as one with data that a handover would lose. */
    synchronized void refuseHandOvers() {
        refusesHandOvers = true;
    }

    /** Makes empty nodes refuse to join. */
    synchronized void refuseJoins() {
        refusesJoins = true;
    }

    /** Sets what the leader reports about its PostgreSQL. */
    synchronized void setLeaderActivity(String activity) {
        leaderActivity = activity;
    }

    private synchronized void readiness(HttpExchange exchange) throws IOException {
        var disk = running.get(ordinal(exchange));
        if (disk == null || disk.silent) {
            exchange.close();
            return;
        }
        String activity = Objects.equals(disk.memberId, leader) ? leaderActivity : "standby";
        Map<String, Object> started =
                disk.runsOldImage ? Map.of("postgres", true) : Map.of("postgres", true, "activity", activity);
        String problem = disk.migrates() ? "Upgrade: waiting for the other nodes" : restore;
        Map<String, Object> data =
                new HashMap<>(problem == null ? started : Map.of("started", false, "problem", problem));
        if (promotion != null) {
            data.keySet().retainAll(List.of("problem"));
            data.putAll(Map.of("started", false, "promotion", promotion, "lagSeconds", 3));
        }
        data.putAll(space);
        answer(
                exchange,
                isReady(ordinal(exchange)) ? 200 : 503,
                Map.of("checks", List.of(Map.of("name", "node", "data", data))));
    }

    private synchronized void countPreparedTransactions(HttpExchange exchange) throws IOException {
        answer(exchange, 200, Map.of("results", List.of(Map.of("rows", List.of(List.of(preparedTransactions))))));
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        int ordinal = ordinal(exchange);
        var disk = running.get(ordinal);
        String what = exchange.getRequestURI().getPath().substring("/admin/v1/".length());
        JsonNode body = json.readTree(exchange.getRequestBody().readAllBytes());
        boolean known = exchange.getRequestHeaders().getFirst("Authorization").startsWith("Bearer ");
        if (disk == null || disk.silent || !known) {
            exchange.close();
            return;
        }
        if (what.equals("parameters/check")) {
            answer(exchange, parametersStatus, parametersAnswer);
            return;
        }
        if (what.equals("roles")) {
            changeRole(exchange, body);
            return;
        }
        if (what.startsWith("backups")) {
            var answer = backups.answer(what, body);
            answer(exchange, answer.status(), answer.body());
            return;
        }
        if (FakeDatabases.ROUTES.contains(what)) {
            int status = disk.runsOldImage ? 404 : databases.change(what, body);
            answer(exchange, status, Map.of("error", Map.of("message", FakeDatabases.REFUSAL)));
            return;
        }
        if (!exchange.getRequestMethod().equals("GET")) {
            calls.add(what + " " + ordinal);
        }
        int status = refusesJoins && what.equals("join") ? 503 : act(what, disk, body);
        answer(exchange, status, membership(ordinal, disk));
    }

    private void changeRole(HttpExchange exchange, JsonNode body) throws IOException {
        String name = body.get("name").asText();
        String refusal = refusedRoles.get(name);
        if (refusal == null) {
            roles.put(name, body);
        }
        answer(
                exchange,
                refusal == null ? 200 : 409,
                refusal == null
                        ? Map.of("changed", true)
                        : Map.of("error", Map.of("code", "role_refused", "message", refusal)));
    }

    private int act(String what, Disk disk, JsonNode body) {
        return switch (what) {
            case "membership" -> 200;
            case "join" -> {
                disk.state = "Learner";
                disk.memberId = body.get("memberId").asLong();
                yield 200;
            }
            case "promote" -> {
                promotion = body.get("force").asBoolean() ? "forced" : "requested";
                yield 200;
            }
            case "drain" -> {
                disk.draining = body.get("drain").asBoolean();
                yield 200;
            }
            case "leadership" -> {
                leader = refusesHandOvers ? leader : body.get("memberId").asLong();
                yield refusesHandOvers ? 409 : 200;
            }
            case "retire" -> {
                disk.state = "Joining";
                disk.draining = false;
                disk.memberId = null;
                yield 200;
            }
            case "reconfigure" -> reconfigure(body);
            case "recover-from-quorum-loss" -> recover(disk, body);
            default -> 404;
        };
    }

    private int recover(Disk disk, JsonNode body) {
        var now = configuration;
        if (refusesRecovery
                || now == null
                || !clusterUid.equals(body.get("clusterUid").asText())) {
            return 409;
        }
        disks.values().stream()
                .filter(other -> other != disk && !other.state.equals("Joining"))
                .forEach(other -> other.former = new Former(clusterUid, now));
        var self = now.members().stream()
                .filter(member -> member.incarnation().equals(disk.incarnation))
                .toList();
        configuration = new Configuration(now.id() + 1000, now.nextMemberId(), self);
        clusterUid = UUID.randomUUID().toString();
        leader = self.getFirst().memberId();
        return 200;
    }

    private int reconfigure(JsonNode body) {
        var now = configuration;
        if (now == null || now.id() != body.get("expectedConfigurationId").asLong()) {
            return 409;
        }
        List<Member> members = new ArrayList<>();
        body.get("members").forEach(member -> members.add(json.convertValue(member, Member.class)));
        long next = members.stream().mapToLong(Member::memberId).max().orElseThrow() + 1;
        configuration = new Configuration(now.id() + 1, Math.max(next, now.nextMemberId()), members);
        running.values().stream().filter(disk -> disk.former == null).forEach(disk -> {
            boolean named =
                    members.stream().anyMatch(member -> member.incarnation().equals(disk.incarnation));
            disk.state = named ? "Voting" : disk.state.equals("Voting") ? "Retired" : disk.state;
        });
        return 200;
    }

    private Map<String, @Nullable Object> membership(int ordinal, Disk disk) {
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        boolean joined = !disk.state.equals("Joining") && !disk.migrates();
        var cluster = disk.former == null ? new Former(clusterUid, configuration) : disk.former;
        answer.put("clusterUid", joined ? cluster.clusterUid() : null);
        answer.put("memberId", disk.memberId);
        answer.put("incarnation", disk.incarnation);
        answer.put("state", disk.state);
        answer.put("address", hosts.formatted(ordinal));
        answer.put("configuration", joined ? cluster.configuration() : null);
        answer.put("leader", joined ? leader : null);
        answer.put("acceptedIndex", disk.draining ? 7 : 8);
        answer.put("decidedIndex", 7);
        answer.put("appliedIndex", 7);
        answer.put("caughtUp", joined);
        answer.put("bootstrapped", joined);
        answer.put("configurationConfirmed", joined && Objects.equals(disk.memberId, leader));
        answer.put("draining", disk.draining);
        answer.put("version", "0.1.0");
        return answer;
    }

    @Override
    public void close() {
        servers.forEach(server -> server.stop(0));
    }
}
