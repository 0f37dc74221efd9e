package io.omnisql.router.wire;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Passes the rows of {@code COPY … FROM STDIN} on, to one server or to several. */
public final class CopyIn {
    /** A server's error, or the number of rows that it has stored. */
    private record Answer(@Nullable Buffer error, long rows) {}

    private CopyIn() {}

    /** Starts a COPY in each session, and then continues as {@link #run}. */
    public static long runAll(Channel client, SequencedMap<Backend, String> statements) throws IOException {
        List<Backend> started = new ArrayList<>();
        try {
            for (Map.Entry<Backend, String> statement : statements.entrySet()) {
                start(statement.getKey(), statement.getValue());
                started.add(statement.getKey());
            }
        } catch (IOException | Rejected e) {
            started.forEach(CopyIn::abort);
            throw e;
        }
        return run(client, started);
    }

    private static void start(Backend server, String sql) throws IOException {
        server.begin(sql);
        for (char type = server.next(); type != 'G'; type = server.next()) {
            if (type == 'E') {
                Buffer error = server.error();
                server.finish();
                throw new Rejected(error);
            }
        }
    }

    private static void abort(Backend server) {
        try {
            server.send(FrontendMessage.copyFail("another group has refused the COPY"));
            for (char type = server.next(); type != 'Z'; ) {
                type = server.next();
            }
        } catch (IOException e) {
            server.close();
        }
    }

    /**
     * Runs from the servers' CopyInResponse to their ReadyForQuery, and returns the number of rows. A second thread reads each server, which may
     * send notices meanwhile. It throws {@link Rejected} only when the client has ended its data, because drivers differ in what they send
     * after an error.
     */
    public static long run(Channel client, List<Backend> servers) throws IOException {
        Map<Backend, CompletableFuture<Answer>> answers = new LinkedHashMap<>();
        List<Answer> all = new ArrayList<>();
        try {
            servers.getFirst().channel().passTo(client);
            client.flush();
            servers.forEach(server -> answers.put(server, startReading(server, client, answers.isEmpty())));
            feed(client, answers);
        } catch (IOException e) {
            servers.forEach(Backend::close);
            client.close(); // It is in the middle of its data.
            throw e;
        }
        try {
            CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                    .get();
            answers.values().forEach(answer -> all.add(answer.resultNow()));
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException(e.getCause());
        }
        for (Answer answer : all) {
            if (answer.error != null) {
                throw new Rejected(answer.error);
            }
        }
        return all.stream().mapToLong(Answer::rows).sum();
    }

    /** The CommandComplete for so many rows. */
    public static Buffer complete(long rows) {
        return Messages.message('C', Buffer.buffer("COPY " + rows + "\0"));
    }

    private static CompletableFuture<Answer> startReading(Backend server, Channel client, boolean isFirst) {
        var answer = new CompletableFuture<Answer>();
        Thread.startVirtualThread(() -> {
            try {
                answer.complete(read(server, client, isFirst));
            } catch (IOException | RuntimeException e) {
                server.close();
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private static void feed(Channel client, Map<Backend, CompletableFuture<Answer>> answers) throws IOException {
        List<Channel> receivers = new ArrayList<>();
        for (char type = 'd'; type != 'c' && type != 'f'; ) {
            type = client.next();
            if (type == 'd' || type == 'c' || type == 'f') {
                receivers.clear();
                answers.forEach((server, answer) -> {
                    if (!answer.isDone()) {
                        receivers.add(server.channel());
                    }
                });
                client.passToAll(receivers);
            } else if (type != 'H' && type != 'S') {
                throw new IOException("unexpected message during COPY");
            }
        }
        for (Backend server : answers.keySet()) {
            server.channel().flush();
        }
    }

    /** All servers read the same data, so only the first reports the rows that it cannot parse. */
    private static Answer read(Backend server, Channel client, boolean isFirst) throws IOException {
        Buffer error = null;
        long rows = 0;
        for (char type = server.receive(); type != 'Z'; type = server.receive()) {
            switch (type) {
                case 'E' -> error = server.error();
                case 'C' ->
                    rows = Long.parseLong(Messages.text(server.message(), Frames.HEADER_BYTES + "COPY ".length()));
                case 'N' -> {
                    Buffer notice = server.message();
                    if (isFirst || !BackendMessage.field(notice, 'F').startsWith("copyfrom")) {
                        synchronized (client) {
                            client.write(notice);
                        }
                    }
                }
                default -> {}
            }
        }
        return new Answer(error, rows);
    }
}
