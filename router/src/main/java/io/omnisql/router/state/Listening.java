package io.omnisql.router.state;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.code.Feature;
import io.omnisql.router.code.Reach;
import io.omnisql.router.notify.Notifications;
import io.omnisql.router.notify.Subscription;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Memory;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The channels of one client. Its control session executes LISTEN and UNLISTEN, so PostgreSQL applies commits and rollbacks to them. Before
 * a commit the subscription gets each channel that may result, and before any delivery it drops those that did not.
 */
public final class Listening implements AutoCloseable {

    private final Notifications notifications;
    private final Memory.Account memory;
    private final Target control;
    private final Channel client;

    /** The arguments of the uncommitted LISTEN statements. */
    private final Set<String> requested = new HashSet<>();

    private @Nullable Subscription subscription;
    private boolean mayHaveChanged;
    private boolean mayHaveNotified;

    Listening(Shared shared, Target control, Channel client) {
        this.notifications = shared.services().notifications();
        this.memory = shared.memory().new Account();
        this.control = control;
        this.client = client;
    }

    /** Executes LISTEN. A block must be open. */
    public void listen(Request request) throws IOException {
        if (!memory.add(request.statement().bytes())) {
            throw new SqlFailure(Errors.TOO_LARGE);
        }
        mayHaveChanged = true;
        control.run(request);
        Outline outline = request.outline();
        requested.add(Messages.utf8(request.statement()
                .text()
                .substring(outline.word(0).end(), outline.words().getLast().end())));
    }

    /** Executes UNLISTEN or DISCARD in the control session. */
    public void release(Request request) throws IOException {
        mayHaveChanged = true;
        control.run(request);
    }

    /** Whether a statement must run in the control session, because it needs the channels. Throws 0A000 if it also needs a group. */
    public boolean needsControl(Outline outline, Reach reach) {
        if (!reach.has(Feature.CHANNELS) || (subscription == null && requested.isEmpty())) {
            return false;
        }
        if (!outline.has(0, "select") || !reach.usesOnly(Feature.CHANNELS)) {
            throw Sql.unsupported(
                    "the groups do not know the channels of this session",
                    "Send UNLISTEN or SELECT pg_listening_channels() as a statement of its own.");
        }
        return true;
    }

    /** A statement may have notified. */
    public void noteNotifications() {
        mayHaveNotified = true;
    }

    /** It precedes the commit in the groups, so that a transaction gets its own notifications. */
    public void beforeCommit() throws IOException {
        if (requested.isEmpty()) {
            return;
        }
        Set<String> channels = new HashSet<>();
        for (String identifier : requested) {
            // PostgreSQL folds, unescapes and truncates a column's name as it does a channel's.
            channels.addAll(
                    names("SELECT pg_catalog.json_object_keys(pg_catalog.to_json(t.*)) FROM (SELECT 1 AS %s) AS t"
                            .formatted(identifier)));
        }
        forgetRequests();
        if (subscription == null) {
            subscription = notifications.open(client);
        }
        subscription.add(channels);
    }

    /** Writes the notifications that precede a ReadyForQuery outside a block. As in PostgreSQL, they include the client's own. */
    public void beforeIdle() throws IOException {
        if (mayHaveChanged) {
            mayHaveChanged = false;
            forgetRequests();
            followControl();
        }
        if (subscription != null) {
            if (mayHaveNotified) {
                subscription.catchUp();
            }
            subscription.write();
        }
        mayHaveNotified = false;
    }

    private void followControl() throws IOException {
        if (subscription != null) {
            Set<String> channels = names("SELECT pg_catalog.pg_listening_channels()");
            subscription.retain(channels);
            if (channels.isEmpty()) {
                close();
            }
        }
    }

    /** If the client listens, this waits for its next message as {@link Subscription#deliverDuring} does. */
    public void whileIdle(Subscription.Wait wait) throws IOException {
        if (subscription != null) {
            subscription.deliverDuring(wait);
        }
    }

    private Set<String> names(String query) throws IOException {
        return control.backend().execute(query).stream().map(row -> row.text(0)).collect(Collectors.toSet());
    }

    private void forgetRequests() {
        requested.clear();
        memory.set(0);
    }

    @Override
    public void close() {
        forgetRequests();
        if (subscription != null) {
            subscription.close();
            subscription = null;
        }
    }
}
