package io.omnisql.node.replication.damage;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.postgres.server.PostgresServer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** All checks of this node's copy: in the background, on demand, and before another node or a backup gets the data. Thread-safe. */
public final class DamageChecks {
    /** A rewind copies only pages that were changed lately, and must not take as long as a snapshot. */
    private static final long REWIND_BYTES_MAX = 2L << 30;

    private final Witness own;
    private final DamageCalls calls;
    private final Verdicts verdicts;
    private final Scrubber scrubber;
    private final CheckSchedule background;
    private final Map<Purpose, FullCheck> verifications = new EnumMap<>(Purpose.class); // Guarded by this.

    /** Who waits for a {@link FullCheck}. */
    public enum Purpose {
        ADMINISTRATOR,
        SNAPSHOT,
        BACKUP,
        REWIND
    }

    /** Checks nothing by itself before {@link #start}. */
    public DamageChecks(
            CheckedNode node, PostgresServer server, DamageMark mark, PeerCalls peers, CheckSettings settings) {
        var suspects = new Suspects();
        this.own = new Witness(node, server, mark);
        this.calls = new DamageCalls(peers);
        this.verdicts = new Verdicts(own, calls);
        this.scrubber = new Scrubber(own, settings, suspects);
        this.background = new CheckSchedule(own, verdicts, suspects, settings);
    }

    /** Checks in the background until {@code periodic} is closed. */
    public void start(Periodic periodic) {
        own.server().log().onCorruption(message -> {
            background.reported(message);
            scrubber.hurry();
        });
        periodic.start("damage-scrub", Scrubber.STEP, scrubber::step);
        periodic.start("damage-check", CheckSchedule.STEP, background::step);
        periodic.start("damage-review", Duration.ofSeconds(1), verdicts::review);
        periodic.start("damage-surplus", Surplus.REVIEW_PERIOD, verdicts.surplus()::review);
        var replaced = new ReplacedCopy(own.server().files(), () -> own.node().run() != null);
        periodic.start("replaced-copy", ReplacedCopy.PERIOD, replaced::check);
    }

    /** What the checks have found. */
    public DamageMark mark() {
        return own.mark();
    }

    /** Starts a verification, unless one runs for this purpose. Does not block. */
    public synchronized FullCheck verify(Purpose purpose) {
        FullCheck last = verifications.get(purpose);
        if (last == null || !last.isRunning()) {
            last = FullCheck.start(own, verdicts, purpose == Purpose.REWIND ? REWIND_BYTES_MAX : Long.MAX_VALUE);
            verifications.put(purpose, last);
        }
        return last;
    }

    /** The state of the administrator's last verification, or the damage that another check has found. */
    public synchronized FullCheck.Report report() {
        FullCheck last = verifications.get(Purpose.ADMINISTRATOR);
        FullCheck.Report report = last == null ? null : last.report();
        List<Finding> marked = mark().findings();
        return report == null || (report.state().equals("intact") && !marked.isEmpty())
                ? FullCheck.Report.of(marked)
                : report;
    }

    /** Registers the handler that answers the checks of peers. */
    public void answerPeers(CallDispatcher dispatcher) {
        DamageCalls.Respondent respondent = (from, question) -> own.answer(from, question, verdicts);
        dispatcher.register(PeerCalls.Marker.DAMAGE, (from, payload) -> calls.answer(respondent, from, payload));
    }
}
