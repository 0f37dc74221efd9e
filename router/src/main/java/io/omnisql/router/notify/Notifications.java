package io.omnisql.router.notify;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Member;
import io.omnisql.router.commit.PreparedParts;
import io.omnisql.router.wire.Channel;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import org.jboss.logging.Logger;

/**
 * Listens in every group to the channels of this router's clients. If it may have missed a notification, it ends all their sessions.
 * Thread-safe.
 */
public final class Notifications {
    private static final Logger LOG = Logger.getLogger(Notifications.class);
    private static final int CHANNELS_PER_REQUEST = 100;

    private final Catalog catalog;
    private final Queues queues = new Queues(Runtime.getRuntime().maxMemory() / 8);

    /** Empty while no client listens. Otherwise each group of {@link #covered} has one, which listens to {@link #channels}. */
    private final Map<Integer, Receiver> receivers = new ConcurrentHashMap<>();

    private final Set<String> channels = new HashSet<>();
    private Layout covered;

    /** It opens sessions when a client listens. */
    public Notifications(Catalog catalog) {
        this.catalog = catalog;
        this.covered = catalog.layout();
    }

    /** A subscription without channels. Only the calling thread may use it. */
    public Subscription open(Channel client) {
        return new Subscription(this, queues, client);
    }

    /** The queue gets all later notifications of these channels, and no earlier one. Throws 57P03 if a group does not answer. */
    synchronized void subscribe(Queues.Queue queue, Set<String> wanted) {
        follow();
        try {
            if (receivers.isEmpty()) {
                catalog.layout().groups().forEach(this::checkUp);
                covered = catalog.refresh();
                covered.groups().forEach(this::connect);
            }
            execute(receivers.values(), "LISTEN", wanted);
        } catch (SqlFailure e) {
            fail(e);
            throw e;
        }
        channels.addAll(wanted);
        queues.subscribe(queue, wanted);
    }

    /** Clients that ask again and again must not each wait for a group that is down. */
    private void checkUp(int group) {
        if (!catalog.groups().isUp(group)) {
            throw Groups.unavailable(group, "LISTEN needs all groups");
        }
    }

    /** Waits until the notifications of all earlier commits are in the queues, or those have ended. */
    void catchUp() {
        try {
            Receiver.executeAll(receivers.values(), "SELECT");
        } catch (SqlFailure lost) {
            follow();
        }
    }

    /** Call it often. It notices lost sessions, follows the groups of the layout, and drops the channels that no client has. */
    public synchronized void follow() {
        if (receivers.isEmpty()) {
            return;
        }
        Set<String> wanted = queues.channels();
        if (wanted.isEmpty()) {
            disconnect();
            return;
        }
        try {
            receivers.values().forEach(Receiver::check);
            cover(catalog.layout());
            execute(
                    receivers.values(),
                    "UNLISTEN",
                    channels.stream()
                            .filter(channel -> !wanted.contains(channel))
                            .toList());
            channels.retainAll(wanted);
        } catch (SqlFailure e) {
            fail(e);
        }
    }

    /** Adding a group takes one version of the layout, and giving it a range takes another. Until then no client notifies there. */
    private void cover(Layout layout) {
        if (groupsEver(layout) > groupsEver(covered)) {
            layout.groups().stream()
                    .filter(group -> !receivers.containsKey(group))
                    .forEach(this::connect);
            Layout current = catalog.refresh();
            if (current.version() - covered.version() > groupsEver(current) - groupsEver(covered)) {
                throw new SqlFailure(
                        SqlState.CANNOT_CONNECT_NOW, "a new group may have been used before the router listened there");
            }
            LOG.infof("Listening in new groups: groups=%s", layout.groups());
        }
        receivers.forEach((group, receiver) -> {
            if (!layout.groups().contains(group)) {
                Receiver.executeAll(List.of(receiver), "SELECT");
                receivers.remove(group);
                receiver.close();
            }
        });
        covered = layout;
    }

    /** Each new group gets the next block, even if its number was used before. */
    private static int groupsEver(Layout layout) {
        return layout.members().stream().mapToInt(Member::sequenceBlock).max().orElseThrow();
    }

    private void connect(int group) {
        Receiver receiver = Receiver.open(catalog.groups(), group, batch -> {
            PreparedParts.awaitCommitted(catalog, group); // A client that is notified expects to find the rows.
            batch.forEach(queues::publish);
        });
        receivers.put(group, receiver);
        execute(List.of(receiver), "LISTEN", channels);
    }

    private static void execute(Collection<Receiver> receivers, String command, Collection<String> channels) {
        channels.stream()
                .map(channel -> command + " " + Names.quoted(channel))
                .gather(Gatherers.windowFixed(CHANNELS_PER_REQUEST))
                .forEach(statements -> Receiver.executeAll(receivers, String.join("; ", statements)));
    }

    private void fail(SqlFailure failure) {
        String cause = failure.error().message();
        if (!channels.isEmpty()) {
            LOG.warnf("The sessions that listen end, because notifications may be lost: cause=%s", cause);
        }
        queues.endAll(new SqlError(
                SqlState.ADMIN_SHUTDOWN,
                "the session ends, because it may have missed notifications",
                cause,
                "Connect again, repeat LISTEN, and then read the current state."));
        disconnect();
    }

    private void disconnect() {
        receivers.values().forEach(Receiver::close);
        receivers.clear();
        channels.clear();
    }
}
