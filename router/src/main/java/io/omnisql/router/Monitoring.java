package io.omnisql.router;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.omnisql.base.concurrent.Blocking;
import io.omnisql.postgres.admission.RequestedHost;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Member;
import io.omnisql.router.catalog.Range;
import io.omnisql.router.change.Sizes;
import io.omnisql.router.commit.Resolver;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The router's management port: health, metrics, and the states of the groups. It changes nothing, and shows no names or keys. */
final class Monitoring {
    private static final int CONNECTIONS_MAX = 100;
    private static final int IDLE_SECONDS = 10;
    private static final Duration START_MAX = Duration.ofMinutes(1);
    private static final String JSON = "application/json";
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    /** A group as this router sees it. */
    record Group(int number, Member.State state, boolean up, long ranges, long bytes, long oldestPreparedSeconds) {}

    private record Parts(Catalog catalog, Resolver resolver, Sizes sizes) {}

    private final PrometheusMeterRegistry metrics = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<MultiGauge, Function<Group, Number>> gauges = Map.of(
            gauge("omnisql.shard.group.up"), group -> group.up ? 1 : 0,
            gauge("omnisql.shard.group.ranges"), Group::ranges,
            gauge("omnisql.shard.group.bytes"), Group::bytes,
            gauge("omnisql.shard.group.oldest.prepared.seconds"), Group::oldestPreparedSeconds);
    private final AtomicInteger connections = new AtomicInteger();
    private final RouterSecret secret;
    private volatile @Nullable Parts parts;

    /** Opens the port. The router is not ready until {@link #ready}. */
    Monitoring(InetSocketAddress address, RouterSecret secret) throws IOException {
        this.secret = secret;
        Gauge.builder("omnisql.router.ready", () -> parts == null ? 0 : 1).register(metrics);
        var options = new VertxOptions()
                .setEventLoopPoolSize(1)
                .setFileSystemOptions(new FileSystemOptions()
                        .setClassPathResolvingEnabled(false)
                        .setFileCachingEnabled(false));
        var listening = Vertx.vertx(options)
                .createHttpServer(
                        new HttpServerOptions().setIdleTimeout(IDLE_SECONDS).setHttp2ClearTextEnabled(false))
                .connectionHandler(connection -> {
                    connection.closeHandler(ignored -> connections.decrementAndGet());
                    if (connections.incrementAndGet() > CONNECTIONS_MAX) {
                        var _ = connection.close();
                    }
                })
                .requestHandler(this::answer)
                .listen(address.getPort(), address.getHostString());
        Blocking.await(
                listening.toCompletionStage().toCompletableFuture(),
                START_MAX,
                "The management port " + address + " cannot be opened");
    }

    private MultiGauge gauge(String name) {
        return MultiGauge.builder(name).register(metrics);
    }

    MeterRegistry metrics() {
        return metrics;
    }

    void ready(Catalog catalog, Resolver resolver, Sizes sizes) {
        Gauge.builder("omnisql.shard.map.version", () -> catalog.layout().version())
                .register(metrics);
        parts = new Parts(catalog, resolver, sizes);
    }

    private void answer(HttpServerRequest request) {
        if (RequestedHost.isForeign(request)) {
            RequestedHost.refuse(request);
            return;
        }
        int ready = parts == null ? UNAVAILABLE : OK;
        switch (Objects.requireNonNullElse(request.path(), "")) {
            case "/q/health/live" -> send(request, OK, JSON, Json.write(Map.of("status", "UP")));
            case "/q/health/ready" ->
                send(request, ready, JSON, Json.write(Map.of("status", ready == OK ? "UP" : "DOWN")));
            case "/v1/groups" -> report(request, ready);
            case "/q/metrics" -> send(request, OK, "text/plain; version=0.0.4", scrape());
            default -> send(request, NOT_FOUND, JSON, "{}");
        }
    }

    /** The operator deletes a group that is reported as removed, so it asks for a signature of the report and of its challenge. */
    private void report(HttpServerRequest request, int status) {
        String report = Json.write(groups());
        String challenge = request.getHeader("OmniSql-Challenge");
        if (challenge != null) {
            byte[] signature = ScramFunctions.hmac(
                    ScramMechanism.SCRAM_SHA_256,
                    secret.text().getBytes(UTF_8),
                    ("groups\n" + challenge + "\n" + report).getBytes(UTF_8));
            request.response().putHeader("OmniSql-Signature", HexFormat.of().formatHex(signature));
        }
        send(request, status, JSON, report);
    }

    private String scrape() {
        List<Group> groups = groups();
        gauges.forEach((gauge, value) -> gauge.register(
                groups.stream()
                        .filter(group -> group.state != Member.State.REMOVED)
                        .<MultiGauge.Row<?>>map(group ->
                                MultiGauge.Row.of(Tags.of("group", Integer.toString(group.number)), value.apply(group)))
                        .toList(),
                true));
        return metrics.scrape();
    }

    private List<Group> groups() {
        Parts known = parts;
        if (known == null) {
            return List.of();
        }
        Layout layout = known.catalog.layout().withoutUnused();
        Map<Long, Long> bytes = known.sizes.byRange();
        List<Group> groups = new ArrayList<>();
        for (Member member : layout.members()) {
            int number = member.number();
            List<Range> ranges = layout.ranges().stream()
                    .filter(range -> range.group() == number)
                    .toList();
            groups.add(new Group(
                    number,
                    member.state(),
                    known.catalog.groups().isUp(number),
                    ranges.size(),
                    ranges.stream()
                            .mapToLong(range -> bytes.getOrDefault(range.id(), 0L))
                            .sum(),
                    known.resolver
                            .oldestPrepared(number)
                            .map(since -> Duration.between(since, Instant.now()).toSeconds())
                            .orElse(0L)));
        }
        return groups;
    }

    private static void send(HttpServerRequest request, int status, String type, String body) {
        var _ = request.response()
                .setStatusCode(status)
                .putHeader("Content-Type", type)
                .end(body);
    }
}
