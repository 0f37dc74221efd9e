package io.omnisql.router.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueuesTest {
    private final Queues queues = new Queues(100_000);

    private Queues.Queue listenTo(Set<String> channels) {
        var queue = new Queues.Queue(() -> {});
        queues.subscribe(queue, channels);
        return queue;
    }

    private static Buffer large(String channel) {
        return Messages.message(
                'A', Buffer.buffer().appendInt(1).appendString(channel + "\0" + "x".repeat(7_000) + "\0"));
    }

    @Test
    void onlyTheLargestQueueEndsWhenMemoryIsFull() {
        Queues.Queue slow = listenTo(Set.of("busy"));
        Queues.Queue fast = listenTo(Set.of("busy"));
        Queues.Queue waiting = listenTo(Set.of("rare"));
        queues.publish(large("rare"));

        for (int i = 0; i < 100; i++) {
            queues.publish(large("busy"));
            assertThat(queues.take(fast)).contains(large("busy"));
        }

        assertThat(queues.endOf(slow).map(SqlError::sqlState)).contains("53200");
        assertThat(queues.take(waiting)).contains(large("rare"));
    }

    @Test
    void queuesShareANotificationAndFreeItWithItsChannel() {
        for (int round = 0; round < 100; round++) {
            List<Queues.Queue> all =
                    Stream.generate(() -> listenTo(Set.of("news"))).limit(50).toList();
            queues.publish(large("news"));

            assertThat(all).extracting(queues::size).containsOnly(1);
            all.forEach(queue -> queues.retain(queue, Set.of()));
        }
        assertThat(queues.channels()).isEmpty();
    }

    @Test
    void channelsNeedMemoryToo() {
        Queues.Queue greedy =
                listenTo(IntStream.range(0, 200).mapToObj(Integer::toString).collect(Collectors.toSet()));

        assertThat(queues.endOf(greedy)).isPresent();
        assertThat(queues.channels()).isEmpty();
    }
}
