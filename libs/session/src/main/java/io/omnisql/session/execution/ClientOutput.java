package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.Outbox;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.plan.Site;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Targets;
import io.omnisql.session.wire.Link;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The answers on their way to the client. While a request can be repeated elsewhere, the start of its answer is held back. Drivers tell
 * a primary from a replica by settings, so a member shows itself as a primary while it has a leader, and otherwise as a standby. Event
 * loop only.
 */
public final class ClientOutput {
    /** More than the largest answer that a watched write logs. */
    private static final int HELD_BYTES_MAX = 96 << 10;

    private static final String IN_HOT_STANDBY = "in_hot_standby";

    private final Link client;
    private final SessionState state;
    private final Replication replication;
    private final Keepalives keepalives;
    private final Outbox out = new Outbox();
    /** Those among the bytes that are not written yet. */
    private final List<Buffer> notifications = new ArrayList<>();

    private boolean isHolding;
    private boolean hasDelivered;
    private boolean isWithinMessage;
    private boolean hasReportedStandby;
    private String reportedVersion = "";

    /** Nothing is held yet. */
    public ClientOutput(Link client, SessionState state, Replication replication) {
        this.client = client;
        this.state = state;
        this.replication = replication;
        this.keepalives = new Keepalives(client);
    }

    /** The TCP settings of the client's connection. */
    public Keepalives keepalives() {
        return keepalives;
    }

    /** Starts the answer to a request. */
    void begin(boolean hold) {
        isHolding = hold;
        hasDelivered = false;
    }

    /** Whether the client has got a part of the current answer, apart from notices. */
    boolean hasDelivered() {
        return hasDelivered;
    }

    /** Whether only the start of a large message has been added. */
    public boolean isWithinMessage() {
        return isWithinMessage;
    }

    /** Adds a whole message. */
    public void add(Buffer message) {
        out.add(message);
    }

    /** Adds a frame as it is. */
    public void pass(Frames frame) {
        frame.passTo(out);
        isWithinMessage = !frame.isLast();
    }

    /** Adds a notification. It belongs to no answer, so it neither keeps a request from being repeated nor is dropped with one. */
    public void notification(Frames frame) {
        if (out.size() == 0) {
            client.write(frame.bytes());
        } else {
            pass(frame);
            notifications.add(frame.bytes());
        }
    }

    /** Adds a notice. It may report progress, so it can overtake the held messages of its own statement. */
    void notice(Frames frame, boolean mayOvertake) {
        if (isHolding && mayOvertake && frame.isLast()) {
            client.write(frame.bytes());
        } else {
            pass(frame);
        }
    }

    /** Adds a ParameterStatus, unless the client knows the value. */
    public void report(Buffer message) {
        String name = Messages.text(message, Frames.HEADER_BYTES);
        String value = Messages.text(message, Frames.HEADER_BYTES + name.length() + 1);
        if (name.equals(IN_HOT_STANDBY)) {
            hasReportedStandby = refusesWrites();
            add(BackendMessage.parameterStatus(name, onOff(hasReportedStandby)));
        } else if (name.equals(Targets.SERVER_VERSION)) {
            reportVersion(value);
        } else if (state.reported(name, value)) {
            add(message);
        }
    }

    /** Tells the client if its session has moved to another version, because drivers choose their queries by it. */
    public void reportVersion(String version) {
        if (!version.equals(reportedVersion)) {
            reportedVersion = version;
            add(BackendMessage.parameterStatus(Targets.SERVER_VERSION, version));
        }
    }

    /** Tells a client that has logged in without a leader that it can write now, as PostgreSQL does after a promotion. */
    public void reportLeader() {
        if (hasReportedStandby && !refusesWrites()) {
            report(BackendMessage.parameterStatus(IN_HOT_STANDBY, onOff(false)));
        }
    }

    private boolean refusesWrites() {
        return replication.isReadReplica() || replication.lacksLeader();
    }

    /** Tells the client that the settings of a lost transaction no longer hold. */
    void revertReports() {
        state.revertReports().forEach((name, value) -> add(BackendMessage.parameterStatus(name, value)));
    }

    /** Adds the row of a SHOW. */
    void shown(String setting, Buffer row, Site site, boolean isInBlock) {
        boolean showsDefaultMode = setting.equals("transaction_read_only") && !isInBlock;
        String own = setting.startsWith(ClientSettings.PREFIX) ? setting.substring(ClientSettings.PREFIX.length()) : "";
        if (own.equals(ClientSettings.APPLIED_INDEX)) {
            add(BackendMessage.row(Long.toString(
                    Math.max(replication.appliedIndex(), state.position().seenIndex()))));
        } else if (own.equals(ClientSettings.PINNED)) {
            Pin pin = state.pin();
            add(BackendMessage.row(pin == null ? "no" : pin.text()));
        } else if (ClientSettings.NAMES.contains(own) && !own.equals(ClientSettings.IDEMPOTENCY_KEY)) {
            add(BackendMessage.row(
                    state.shown(own, String.valueOf(BackendMessage.texts(row).getFirst()))));
        } else if (setting.equals(IN_HOT_STANDBY)) {
            add(BackendMessage.row(onOff(refusesWrites())));
        } else if (showsDefaultMode && (site == Site.STANDBY || refusesWrites())) {
            add(BackendMessage.row(onOff(refusesWrites() || state.isReadOnly())));
        } else if (keepalives.current(setting) != null) {
            add(BackendMessage.row(String.valueOf(keepalives.current(setting))));
        } else {
            add(row);
        }
    }

    /** The bytes that it has not written yet. */
    public int size() {
        return out.size();
    }

    /** Whether it has more than it may hold back. */
    public boolean isOverfull() {
        return out.size() > HELD_BYTES_MAX;
    }

    /** Writes what need not be held any longer. */
    public void flush() {
        isHolding &= !isOverfull();
        if (!isHolding && out.size() > 0) {
            hasDelivered = true;
            state.confirm();
            out.flush(client::write);
            notifications.clear();
        }
    }

    /** Writes everything. */
    public void release() {
        isHolding = false;
        flush();
    }

    /** Drops the answer, of which the client has got nothing. */
    void discard() {
        out.clear();
        notifications.forEach(client::write);
        notifications.clear();
        isWithinMessage = false;
    }

    private static String onOff(boolean value) {
        return value ? "on" : "off";
    }
}
