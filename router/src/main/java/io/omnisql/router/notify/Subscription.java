package io.omnisql.router.notify;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.wire.Channel;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends one client its notifications. The client's thread calls the methods. While that waits for a request, a thread of the subscription
 * writes, so a client that does not read delays no other.
 */
public final class Subscription implements AutoCloseable {
    /** A wait for the client's next message. It writes nothing. */
    public interface Wait {
        /** Blocks until the message has arrived. */
        void run() throws IOException;
    }

    private final Notifications notifications;
    private final Queues queues;
    private final Channel client;
    private final Semaphore changes = new Semaphore(0);
    private final Queues.Queue queue = new Queues.Queue(this::wakeUp);

    /** The right to write to the client. Its own thread has it, except in {@link #deliverDuring}. */
    private final ReentrantLock output = new ReentrantLock(true);

    private volatile boolean isClosed;

    Subscription(Notifications notifications, Queues queues, Channel client) {
        this.notifications = notifications;
        this.queues = queues;
        this.client = client;
        output.lock();
        Thread.ofPlatform().name("listener").daemon().start(this::deliver);
    }

    /** Returns when the router listens to these channels in all groups. Throws {@link SqlFailure} 57P03 if one does not answer. */
    public void add(Set<String> channels) {
        notifications.subscribe(queue, channels);
    }

    /** Drops all other channels, with their unsent notifications. */
    public void retain(Set<String> channels) {
        queues.retain(queue, channels);
    }

    /** Waits until the notifications of all earlier commits have arrived. */
    public void catchUp() {
        notifications.catchUp();
    }

    /** Adds the notifications that have arrived so far to the client's output. */
    public void write() throws IOException {
        for (int count = queues.size(queue); count > 0; count--) {
            var message = queues.take(queue);
            if (message.isPresent()) {
                client.write(message.get());
            }
        }
    }

    /** Sends notifications during the wait. Throws {@link SqlFailure} if the session must end, because it may have missed some. */
    public void deliverDuring(Wait wait) throws IOException {
        output.unlock();
        try {
            wait.run();
        } catch (IOException e) {
            client.close(); // It ends a blocked write.
            throw e;
        } finally {
            output.lock();
        }
        Optional<SqlError> end = queues.endOf(queue);
        if (end.isPresent()) {
            throw new SqlFailure(end.get());
        }
    }

    private void wakeUp() {
        if (changes.availablePermits() == 0) {
            changes.release();
        }
    }

    private void deliver() {
        while (!isClosed) {
            changes.acquireUninterruptibly();
            output.lock();
            try {
                if (!isClosed) {
                    send();
                }
            } catch (IOException gone) {
                client.close();
            } finally {
                output.unlock();
            }
        }
    }

    private void send() throws IOException {
        write();
        client.flush();
        Optional<SqlError> end = queues.endOf(queue);
        if (end.isPresent()) {
            client.write(BackendMessage.fatal(end.get()));
            client.flush();
            client.close();
        }
    }

    /** Drops all channels, and ends the thread. Call it once. */
    @Override
    public void close() {
        retain(Set.of());
        isClosed = true;
        output.unlock();
        wakeUp();
    }
}
