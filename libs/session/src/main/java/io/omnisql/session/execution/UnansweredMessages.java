package io.omnisql.session.execution;

import io.omnisql.session.request.Message;
import io.omnisql.session.request.Prepared;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The messages that PostgreSQL has got, and whose answers are incomplete, in their order. */
final class UnansweredMessages {
    private final Deque<Message> messages = new ArrayDeque<>();
    private long heapBytes;

    void add(Message message) {
        messages.add(message);
        heapBytes += bytesOf(message);
    }

    /** The one that is being answered; null if there is none. */
    @Nullable
    Message peek() {
        return messages.peek();
    }

    Message remove() {
        Message answered = messages.remove();
        heapBytes -= bytesOf(answered);
        return answered;
    }

    /** Drops those that PostgreSQL ignores after an error. */
    void skipToSync() {
        while (!messages.isEmpty() && messages.getFirst().type() != 'S') {
            Message _ = remove();
        }
    }

    void clear() {
        messages.clear();
        heapBytes = 0;
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    /** Whether ReadyForQuery follows their answers. */
    boolean endRequest() {
        return !messages.isEmpty() && messages.getLast().endsRequest();
    }

    boolean endWithQuery() {
        return !messages.isEmpty() && messages.getLast().type() == 'Q';
    }

    long heapBytes() {
        return heapBytes;
    }

    private static long bytesOf(Message message) {
        Prepared definition = message.prepared();
        return definition == null ? message.heapBytes() : definition.heapBytes();
    }
}
