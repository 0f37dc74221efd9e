package io.omnisql.router.notify;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The channels and unsent notifications of all clients. When they need too much memory, the largest queue ends. Thread-safe. */
final class Queues {
    /** Estimates of memory: for a channel of a client, for a notification besides its text, and for its place in a queue. */
    private static final int CHANNEL_BYTES = 1_024;

    private static final int NOTIFICATION_BYTES = 256;
    private static final int ENTRY_BYTES = 32;

    private static final SqlError FULL = SqlError.withHint(
            SqlState.OUT_OF_MEMORY,
            "the session ends, because the router has too little memory for its channels and unsent notifications",
            "Read notifications as they arrive, and keep the transactions of a listening session short.");

    /** All queues share one copy of the message. */
    private static final class Notification {
        private final Buffer message;
        private final String channel;
        private int holders;

        Notification(Buffer message) {
            this.message = message;
            this.channel = Messages.utf8(Messages.text(message, Frames.HEADER_BYTES + Integer.BYTES));
        }

        int bytes() {
            return NOTIFICATION_BYTES + message.length();
        }
    }

    /** The queue of one client. Only {@link Queues} reads and changes it. */
    static final class Queue {
        private final Runnable wakeUp;
        private final Set<String> channels = new HashSet<>();

        @SuppressWarnings("JdkObsolete") // An array would keep its largest size.
        private final Deque<Notification> unsent = new LinkedList<>();

        private long unsentBytes;
        private @Nullable SqlError end;

        /** @param wakeUp runs when the queue grows or ends, and must not block */
        Queue(Runnable wakeUp) {
            this.wakeUp = wakeUp;
        }

        private long bytes() {
            return unsentBytes + (long) CHANNEL_BYTES * channels.size();
        }
    }

    private final long bytesMax;
    private final Map<String, Set<Queue>> byChannel = new HashMap<>();
    private long bytes;

    Queues(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The channels of all clients. */
    synchronized Set<String> channels() {
        return Set.copyOf(byChannel.keySet());
    }

    /** Adds channels to a queue, unless it has ended. */
    synchronized void subscribe(Queue queue, Set<String> channels) {
        for (String channel : channels) {
            if (queue.end == null && queue.channels.add(channel)) {
                byChannel.computeIfAbsent(channel, _ -> new HashSet<>()).add(queue);
                bytes += CHANNEL_BYTES;
                makeRoom();
            }
        }
    }

    /** Removes all other channels from a queue, with their notifications. */
    synchronized void retain(Queue queue, Set<String> channels) {
        for (String channel : List.copyOf(queue.channels)) {
            if (!channels.contains(channel)) {
                queue.channels.remove(channel);
                byChannel.computeIfPresent(
                        channel, (_, queues) -> queues.remove(queue) && queues.isEmpty() ? null : queues);
                bytes -= CHANNEL_BYTES;
            }
        }
        for (var unsent = queue.unsent.iterator(); unsent.hasNext(); ) {
            Notification notification = unsent.next();
            if (!channels.contains(notification.channel)) {
                unsent.remove();
                release(queue, notification);
            }
        }
    }

    /** Adds a NotificationResponse to the queues that have its channel. */
    synchronized void publish(Buffer message) {
        var notification = new Notification(message);
        for (Queue queue : byChannel.getOrDefault(notification.channel, Set.of())) {
            queue.unsent.add(notification);
            queue.unsentBytes += notification.bytes();
            bytes += ENTRY_BYTES + (notification.holders++ == 0 ? notification.bytes() : 0);
            queue.wakeUp.run();
        }
        makeRoom();
    }

    synchronized int size(Queue queue) {
        return queue.unsent.size();
    }

    /** Removes the oldest message of a queue. */
    synchronized Optional<Buffer> take(Queue queue) {
        Notification notification = queue.unsent.poll();
        if (notification == null) {
            return Optional.empty();
        }
        release(queue, notification);
        return Optional.of(notification.message);
    }

    /** The reason why a queue gets no more notifications, if it has ended. */
    synchronized Optional<SqlError> endOf(Queue queue) {
        return Optional.ofNullable(queue.end);
    }

    synchronized void endAll(SqlError reason) {
        subscribed().forEach(queue -> end(queue, reason));
    }

    private void release(Queue queue, Notification notification) {
        queue.unsentBytes -= notification.bytes();
        bytes -= ENTRY_BYTES + (--notification.holders == 0 ? notification.bytes() : 0);
    }

    private void makeRoom() {
        while (bytes > bytesMax) {
            end(Collections.max(subscribed(), Comparator.comparingLong(Queue::bytes)), FULL);
        }
    }

    private Set<Queue> subscribed() {
        return byChannel.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    private void end(Queue queue, SqlError reason) {
        retain(queue, Set.of());
        queue.end = reason;
        queue.wakeUp.run();
    }
}
