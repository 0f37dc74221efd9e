package io.omnisql.node.gateway;

import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.GatewayLink;
import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Found;
import io.omnisql.node.gateway.GatewayMessages.Kind;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import io.vertx.core.Context;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds the outcomes of a gateway's writes whose answers are lost. It asks all members, because any of them may be silent or may lag.
 * Thread-safe.
 */
final class LostWrites {
    private static final Logger LOG = Logger.getLogger(LostWrites.class);
    private static final Duration PAUSE_MIN = Duration.ofMillis(20);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
    private static final long NO_TIMER = -1;

    /** A session learns of a new term a moment after the gateway. */
    private static final int TERMS_MAX = 4;

    private final Context loop;
    private final Supplier<List<GatewayLink>> members;
    private final Map<String, Watch> lost = new ConcurrentHashMap<>();

    /** The last one of each recent term. */
    private volatile List<Bookmark> bookmarks = List.of();

    // Event loop only.
    private final Set<Lane> searching = new HashSet<>();
    private Duration pause = PAUSE_MIN;
    private long timer = NO_TIMER;

    /** A member has at most one round of searches for each age. */
    private record Lane(GatewayLink member, Searches.Age age) {}

    LostWrites(Context loop, Supplier<List<GatewayLink>> members) {
        this.loop = loop;
        this.members = members;
    }

    /** The log has reached this place. Event loop only. */
    void decided(Bookmark latest) {
        Term term = latest.point().term();
        if (term != null) {
            bookmarks = Stream.concat(
                            Stream.of(latest),
                            bookmarks.stream()
                                    .filter(known -> !term.equals(known.point().term())))
                    .limit(TERMS_MAX)
                    .toList();
        }
    }

    /** Costs nothing until somebody asks for the outcome. Without a bookmark in the write's term that is unknown. */
    WatchedWrite watch(Term term) {
        for (Bookmark known : bookmarks) {
            if (term.equals(known.point().term())) {
                return new Watch(known);
            }
        }
        return new Watch(null);
    }

    /** Asks again soon. */
    void hurry() {
        loop.runOnContext(_ -> {
            if (timer == NO_TIMER || !pause.equals(PAUSE_MIN)) {
                pause = PAUSE_MIN;
                askAfterPause();
            }
        });
    }

    private void askAfterPause() {
        loop.owner().cancelTimer(timer);
        timer = NO_TIMER;
        if (!lost.isEmpty()) {
            timer = loop.owner().setTimer(pause.toMillis(), _ -> {
                members.get().stream()
                        .flatMap(member -> Stream.of(Searches.Age.values()).map(age -> new Lane(member, age)))
                        .filter(searching::add)
                        .forEach(this::ask);
                pause = pause.compareTo(PAUSE_MAX.dividedBy(2)) < 0 ? pause.multipliedBy(2) : PAUSE_MAX;
                askAfterPause();
            });
        }
    }

    private void ask(Lane lane) {
        var places = lost.values().stream().collect(Collectors.toMap(Watch::id, Watch::bookmark, (first, _) -> first));
        var answers = Searches.of(places, bookmarks, lane.age).stream()
                .map(search -> Kind.SEARCH
                        .send(lane.member, search)
                        .thenAccept(this::take)
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new);
        var _ = CompletableFuture.allOf(answers).whenComplete((_, _) -> loop.runOnContext(_ -> searching.remove(lane)));
    }

    private void take(byte[] answer) {
        try {
            Found found = Json.read(answer, Found.class);
            found.committed()
                    .forEach(commit -> end(
                            commit.id(),
                            new Outcome.Committed(
                                    ByteBuffer.wrap(Base64.getDecoder().decode(commit.result())), commit.index())));
            found.rolledBack().forEach(id -> end(id, new Outcome.RolledBack()));
        } catch (IOException malformed) {
            LOG.warnf("A member's answer about lost writes is invalid: cause=%s", malformed.getMessage());
        }
    }

    private void end(String id, Outcome outcome) {
        Watch watch = lost.remove(id);
        if (watch != null) {
            watch.outcome.complete(outcome);
        }
    }

    private final class Watch implements WatchedWrite {
        private final String id = WatchedWrite.newId();
        private final @Nullable Bookmark before;
        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

        Watch(@Nullable Bookmark before) {
            this.before = before;
        }

        Bookmark bookmark() {
            return Objects.requireNonNull(before);
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public CompletionStage<Outcome> outcome() {
            if (before == null) {
                outcome.complete(new Outcome.Unknown());
            } else {
                lost.put(id, this);
                hurry();
            }
            return outcome;
        }

        @Override
        public void close() {
            lost.remove(id);
        }
    }
}
