package io.omnisql.router.notify;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** The session that listens in one group for all clients of a router, and the thread that reads it. Thread-safe. */
final class Receiver implements AutoCloseable {
    private static final Duration HEARTBEAT = Duration.ofSeconds(5);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);
    private static final Duration BATCH_GAP = Duration.ofMillis(1);
    private static final Duration BATCH_MAX = Duration.ofMillis(10);
    private static final int BATCH_BYTES_MAX = 128 << 10;

    private final int group;
    private final Backend session;
    private final Consumer<List<Buffer>> publisher;

    /** One for each unanswered request. It becomes false if the session ends first. */
    private final Queue<CompletableFuture<Boolean>> answers = new ConcurrentLinkedQueue<>();

    private volatile String cause = "its connection was closed";

    private Receiver(int group, Backend session, Consumer<List<Buffer>> publisher) {
        this.group = group;
        this.session = session;
        this.publisher = publisher;
    }

    /** The publisher gets batches of NotificationResponse messages, in their order. If it throws, the session ends. */
    static Receiver open(Groups groups, int group, Consumer<List<Buffer>> publisher) {
        var receiver = new Receiver(group, groups.openSystem(group), publisher);
        Thread.ofPlatform().name("notifications-" + group).daemon().start(receiver::read);
        return receiver;
    }

    /** Runs statements in all at once. Afterwards their earlier notifications are published. Throws as {@link #check}. */
    static void executeAll(Collection<Receiver> receivers, String sql) {
        List<Receiver> asked = List.copyOf(receivers);
        List<CompletableFuture<Boolean>> awaited =
                asked.stream().map(receiver -> receiver.send(sql)).toList();
        for (int i = 0; i < asked.size(); i++) {
            if (!awaited.get(i).join()) { // The reader ends a session that stays silent.
                asked.get(i).check();
            }
        }
    }

    /** Throws {@link SqlFailure} 57P03 if the session has ended. */
    void check() {
        if (session.isClosed()) {
            throw Groups.unavailable(group, cause);
        }
    }

    private synchronized CompletableFuture<Boolean> send(String sql) {
        var answer = new CompletableFuture<Boolean>();
        answers.add(answer);
        try {
            session.begin(sql);
        } catch (IOException closed) {
            answer.complete(false);
        }
        return answer;
    }

    private void read() {
        try {
            session.channel().setTimeout(SILENCE_MAX);
            while (true) {
                if (session.channel().isSilentFor(HEARTBEAT) && answers.isEmpty()) {
                    var _ = send("SELECT"); // It is linearizable, so it fails at a former leader.
                }
                readBatch();
            }
        } catch (IOException | SqlFailure e) {
            cause = String.valueOf(e.getMessage());
        } finally {
            session.close();
            answers.forEach(answer -> answer.complete(false));
        }
    }

    private void readBatch() throws IOException {
        List<Buffer> batch = new ArrayList<>();
        Deadline due = Deadline.after(BATCH_MAX);
        int bytes = 0;
        char type;
        do {
            type = session.receive();
            Buffer message = session.message();
            if (type == 'E') {
                throw new SqlFailure(BackendMessage.toError(message));
            }
            if (type == 'A') {
                batch.add(message);
                bytes += message.length();
            }
        } while (type != 'Z'
                && bytes < BATCH_BYTES_MAX
                && !due.isOver()
                && !session.channel().isSilentFor(BATCH_GAP));
        if (!batch.isEmpty()) {
            publisher.accept(batch);
        }
        if (type == 'Z') {
            answers.remove().complete(true);
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
