package io.omnisql.node.api.sessions;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.admin.SessionQuery.Signal;
import io.omnisql.base.concurrent.Blocking;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers {@code pg_omnisql.cancel_session} and {@code terminate_session} at this node's PostgreSQL. The backend checks the privileges,
 * creates a file whose name is its request, and waits for an answer with a similar name. {@code sessions-view.sql} has that side.
 */
final class SignalFiles {
    /** The time after which the backend no longer waits, in milliseconds since 1970; a number for the call; the signal; the session. */
    private static final Pattern NAME =
            Pattern.compile("omnisql_signal\\.(\\d{1,18})\\.\\d+\\.(CANCEL|TERMINATE)\\.([0-9a-f-]+)(\\.answer)?");

    /** A query that signals many sessions asks for one after the other. */
    private static final Duration QUICK_PERIOD = Duration.ofMillis(5);

    private static final int QUICK_LOOKS = 40;
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private final ClusterSessions sessions;
    private final DataFolder files;

    SignalFiles(ClusterSessions sessions, DataFolder files) {
        this.sessions = sessions;
        this.files = files;
    }

    /** Answers until no request has come for a moment. */
    void answer() throws IOException {
        int looksLeft = answerPresent() ? QUICK_LOOKS : 0;
        while (looksLeft > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(QUICK_PERIOD.toNanos());
            looksLeft = answerPresent() ? QUICK_LOOKS : looksLeft - 1;
        }
    }

    private boolean answerPresent() throws IOException {
        Map<String, CompletionStage<SessionList>> asked = new LinkedHashMap<>();
        files.deleteTransient(name -> {
            Matcher parts = NAME.matcher(name);
            if (!parts.matches()) {
                return false;
            }
            boolean isOver = Long.parseLong(parts.group(1)) < System.currentTimeMillis();
            boolean isRequest = parts.group(4) == null;
            if (isRequest && !isOver) {
                asked.put(name, sessions.ask(new SessionQuery(parts.group(3), null, Signal.valueOf(parts.group(2)))));
            }
            return isRequest || isOver;
        });
        for (Map.Entry<String, CompletionStage<SessionList>> request : asked.entrySet()) {
            SessionList reached = Blocking.await(request.getValue(), ANSWER_MAX, "The session is not signalled");
            String outcome =
                    !reached.sessions().isEmpty() ? "sent" : reached.gaps().isEmpty() ? "missing" : "unknown";
            files.writeTransient(request.getKey() + ".answer", outcome);
        }
        return !asked.isEmpty();
    }
}
