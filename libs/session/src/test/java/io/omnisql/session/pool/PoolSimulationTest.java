package io.omnisql.session.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the pools of several nodes against one server, with random clients and in virtual time. */
class PoolSimulationTest {
    private static final long MILLI = 1_000_000;

    static LongStream seeds() {
        return LongStream.range(0, 60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyRequestGetsABackendOfItsKindInTime(long seed) {
        var random = new Random(seed);
        var run = new Run(random, 3 + random.nextInt(30), 1 + random.nextInt(3));
        for (int i = 10 + random.nextInt(200); i > 0; i--) {
            Tie tie = random.nextInt(20) == 0 ? Tie.ATTACHED : random.nextBoolean() ? Tie.NONE : Tie.ANNOUNCED;
            run.addClient(random.nextInt(10) == 0 ? null : random.nextInt(3), tie, 1 + random.nextInt(300));
        }

        run.run(20_000 * MILLI);

        assertThat(run.longestWait()).isLessThan(Duration.ofSeconds(8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void requestsThatReleaseALockGetABackendWhileThoseWhoWaitForItHaveAllOthers(long seed) {
        var random = new Random(seed);
        var run = new Run(random, 1 + random.nextInt(10), 1 + random.nextInt(3));
        for (int i = 20 + random.nextInt(50); i > 0; i--) {
            run.addClient(random.nextInt(3), Tie.NONE, 1 + random.nextInt(100));
        }
        run.run(500 * MILLI);
        run.lockUntilReleasedBy(1 + random.nextInt(10));

        run.run(3_000 * MILLI);

        assertThat(run.locks).isZero();
        assertThat(run.reservedPlaces).isZero();
        assertThat(run.longestWait()).isLessThan(Duration.ofSeconds(3));
    }

    @Test
    void nobodyLosesABackendWhileTheServerHasPlaces() {
        var run = new Run(new Random(1), 100, 2);
        for (int i = 0; i < 100; i++) {
            run.addClient(0, Tie.ANNOUNCED, 20);
        }

        run.run(5_000 * MILLI);

        assertThat(run.starts).isEqualTo(100);
        assertThat(run.reuses).isZero();
    }

    @Test
    void busyClientsOfTwoKindsAndNodesRarelyStartABackend() {
        var run = new Run(new Random(1), 20, 2);
        for (int i = 0; i < 600; i++) {
            run.addClient(i % 3 == 0 ? 0 : 1, Tie.ANNOUNCED, 1);
        }

        run.run(20_000 * MILLI);

        assertThat(run.starts).isLessThan(run.reuses / 50);
        assertThat(run.longestWait()).isLessThan(Duration.ofSeconds(2));
    }

    private static final class Run {
        private record Event(long time, long number, Runnable action) {}

        private final Random random;
        private final int placesMax;
        private final List<PoolMachine<Backend, Client>> pools = new ArrayList<>();
        private final List<Client> clients = new ArrayList<>();
        private final List<Runnable> queued = new ArrayList<>();
        private final PriorityQueue<Event> events =
                new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::number));
        private final List<Runnable> blocked = new ArrayList<>();
        private long now;
        private long numbers;
        private int locks;
        private int reservedPlaces;
        private long longestWait;
        private int places;
        private int starts;
        private int reuses;

        private static final class Backend {
            private Client holder;
            private boolean isIdle;
            private boolean isReserved;

            Backend(Client holder) {
                this.holder = holder;
            }
        }

        private static final class Client {
            private final PoolMachine<Backend, Client> pool;
            private final @Nullable Integer kind;
            private final Tie tie;
            private final int pauseMillis;
            private @Nullable Backend backend;
            private long waitingSince = -1;
            private boolean releasesLock;

            Client(PoolMachine<Backend, Client> pool, @Nullable Integer kind, Tie tie, int pauseMillis) {
                this.pool = pool;
                this.kind = kind;
                this.tie = tie;
                this.pauseMillis = pauseMillis;
            }
        }

        Run(Random random, int placesMax, int nodes) {
            this.random = random;
            this.placesMax = placesMax;
            for (int i = 0; i < nodes; i++) {
                pools.add(new PoolMachine<>());
            }
        }

        void addClient(@Nullable Integer kind, Tie tie, int pauseMillis) {
            var client = new Client(pools.get(random.nextInt(pools.size())), kind, tie, pauseMillis);
            clients.add(client);
            after(random.nextInt(100), () -> request(client));
        }

        /** From now on no ordinary request ends until this many urgent ones have run. They arrive when all backends are taken. */
        void lockUntilReleasedBy(int requests) {
            locks = requests;
            for (int i = 0; i < requests; i++) {
                var client = new Client(pools.get(random.nextInt(pools.size())), 0, Tie.NONE, Integer.MAX_VALUE);
                client.releasesLock = true;
                after(500 + random.nextInt(20), () -> request(client));
            }
        }

        void run(long end) {
            tick();
            while (now < end) {
                Event next = events.remove();
                now = next.time;
                next.action.run();
                pools.forEach(this::decide);
            }
        }

        Duration longestWait() {
            return Duration.ofNanos(clients.stream()
                    .filter(client -> client.waitingSince >= 0)
                    .mapToLong(client -> now - client.waitingSince)
                    .reduce(longestWait, Math::max));
        }

        private void tick() {
            after(10, this::tick);
        }

        private void after(long millis, Runnable action) {
            events.add(new Event(now + millis * MILLI, numbers++, action));
        }

        private void request(Client client) {
            if (client.backend == null) {
                client.waitingSince = now;
                want(client);
            } else {
                client.pool.busy(client.backend, client.tie);
                use(client, client.backend);
            }
        }

        private void want(Client client) {
            client.pool.want(client, client.kind, client.waitingSince);
            if (client.releasesLock) {
                client.pool.hurry(client, now);
            }
        }

        private void use(Client client, Backend backend) {
            longestWait = Math.max(longestWait, client.waitingSince < 0 ? 0 : now - client.waitingSince);
            client.waitingSince = -1;
            client.backend = backend;
            backend.holder = client;
            backend.isIdle = false;
            after(1 + random.nextInt(5), () -> finish(client, backend));
        }

        private void finish(Client client, Backend backend) {
            if (locks > 0 && !client.releasesLock) {
                blocked.add(() -> finish(client, backend));
                return;
            }
            backend.isIdle = true;
            client.pool.idle(backend, client.kind, backend.isReserved ? Tie.LENT : client.tie, now);
            if (!client.releasesLock) {
                after(1 + random.nextInt(client.pauseMillis), () -> request(client));
            } else if (--locks == 0) {
                blocked.forEach(Runnable::run);
            }
        }

        private void decide(PoolMachine<Backend, Client> pool) {
            for (var decision = pool.next(now); decision != null; decision = pool.next(now)) {
                switch (decision) {
                    case PoolMachine.Start<Backend, Client> start -> after(1, () -> admit(start));
                    case PoolMachine.Reuse(Client client, Backend backend) -> {
                        assertThat(backend.isReserved).isFalse();
                        assertThat(backend.holder.kind).isNotNull().isEqualTo(client.kind);
                        take(backend);
                        reuses++;
                        use(client, backend);
                    }
                    case PoolMachine.Close(Backend backend) -> {
                        take(backend);
                        pool.ended();
                        after(1, backend.isReserved ? () -> reservedPlaces-- : this::release);
                    }
                    case PoolMachine.Survey<Backend, Client> _ -> throw new AssertionError("No tie is unknown");
                }
            }
        }

        private static void take(Backend backend) {
            assertThat(backend.isIdle).isTrue();
            backend.isIdle = false;
            backend.holder.backend = null;
        }

        private void admit(PoolMachine.Start<Backend, Client> start) {
            Client client = start.waiter();
            Runnable grant = () -> {
                places++;
                starts++;
                after(5, () -> {
                    client.pool.started(client, true);
                    use(client, new Backend(client));
                });
            };
            if (places < placesMax) {
                grant.run();
                return;
            }
            if (client.releasesLock && reservedPlaces < BackendLimit.URGENT) {
                reservedPlaces++;
                after(5, () -> {
                    var backend = new Backend(client);
                    backend.isReserved = true;
                    client.pool.started(client, false);
                    use(client, backend);
                });
                return;
            }
            if (start.mode() == Ticket.Mode.CLAIM) {
                pools.stream()
                        .filter(pool -> !pool.equals(client.pool))
                        .forEach(pool -> pool.claimed(start.waited(), now));
            }
            queued.add(grant);
            after(start.mode() == Ticket.Mode.TRY ? 0 : BackendLimit.WAIT_MAX.toMillis(), () -> {
                if (queued.remove(grant)) {
                    client.pool.refused(client, now);
                    want(client);
                }
            });
        }

        private void release() {
            places--;
            if (!queued.isEmpty()) {
                queued.removeFirst().run();
            }
        }
    }
}
