package io.omnisql.node.gateway;

import io.omnisql.node.cluster.transport.GatewayDialler;
import io.omnisql.node.cluster.transport.GatewayDialler.Line;
import io.vertx.core.Context;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Keeps a gateway connected to the configured addresses and to all members. Only its queries may be called outside its event loop. */
final class MemberLinks {
    private static final Logger LOG = Logger.getLogger(MemberLinks.class);
    private static final Duration REDIAL_PAUSE = Duration.ofMillis(250);

    /** For a configured address that the connected members do not have, such as that of a removed one. */
    private static final Duration SPARE_REDIAL_PAUSE = Duration.ofSeconds(5);

    private final Context loop;
    private final GatewayDialler dialler;
    private final List<String> configured;
    private final Listener listener;
    private final Map<String, Link> byAddress = new ConcurrentHashMap<>();
    private Set<String> wanted = Set.of();
    private Set<String> reported = Set.of();

    /** Receives the events of all links, on the event loop. */
    interface Listener {
        CompletionStage<byte[]> answer(String address, byte kind, byte[] request) throws IOException;

        void disconnected(String address);
    }

    private static final class Link {
        private volatile @Nullable Line line;
        private volatile @Nullable String problem;
    }

    MemberLinks(Context loop, GatewayDialler dialler, List<String> configured, Listener listener) {
        this.loop = loop;
        this.dialler = dialler;
        this.configured = configured;
        this.listener = listener;
    }

    /** Dials these members too. A link to any other address lasts until it breaks. */
    void follow(Collection<String> members) {
        reported = Set.copyOf(members);
        wanted = Stream.concat(configured.stream(), members.stream()).collect(Collectors.toSet());
        for (String address : wanted) {
            var link = new Link();
            if (byAddress.putIfAbsent(address, link) == null) {
                dial(address, link);
            }
        }
    }

    /** Dials no more. */
    void stop() {
        wanted = Set.of();
    }

    /** The node at this address has reported whether it refuses gateways. */
    void reported(String address, @Nullable String refusal) {
        note(address, Objects.requireNonNull(byAddress.get(address)), refusal);
    }

    /** The line to this address; null while there is none. */
    @Nullable
    Line to(String address) {
        Link link = byAddress.get(address);
        return link == null ? null : link.line;
    }

    /** Why addresses cannot be used. */
    List<String> problems() {
        return byAddress.entrySet().stream()
                .filter(entry -> entry.getValue().problem != null)
                .map(entry -> entry.getKey() + ": " + entry.getValue().problem)
                .sorted()
                .toList();
    }

    private void dial(String address, Link link) {
        if (!wanted.contains(address)) {
            byAddress.remove(address);
            return;
        }
        var _ = dialler.connect(address, (kind, request) -> listener.answer(address, kind, request))
                .compose(line -> {
                    link.line = line;
                    LOG.infof("Connected to a member: address=%s", address);
                    return line.link().closed();
                })
                .otherwise(failure -> String.valueOf(failure.getMessage()))
                .onSuccess(reason -> {
                    link.line = null;
                    note(address, link, reason);
                    listener.disconnected(address);
                    loop.owner().setTimer(redialPause(address).toMillis(), _ -> dial(address, link));
                });
    }

    private Duration redialPause(String address) {
        boolean isSpare = !reported.contains(address) && reported.stream().anyMatch(member -> to(member) != null);
        return isSpare ? SPARE_REDIAL_PAUSE : REDIAL_PAUSE;
    }

    private static void note(String address, Link link, @Nullable String problem) {
        if (problem != null && !problem.equals(link.problem)) {
            LOG.infof("A member cannot be used: address=%s reason=%s", address, problem);
        }
        link.problem = problem;
    }
}
