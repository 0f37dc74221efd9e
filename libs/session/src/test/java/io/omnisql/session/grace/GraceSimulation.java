package io.omnisql.session.grace;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sessions compete for one lock and listen on one channel, while backends are dropped, leaders change and nodes lose their memory of the log. The
 * model knows who has really had the lock, and what was really notified.
 */
public final class GraceSimulation {
    static final Duration SILENCE = Duration.ofSeconds(1);
    private static final int STEPS = 3_000;

    private final SplittableRandom random;
    private final List<Session> sessions = new ArrayList<>();
    private final List<TermHistory> nodes = new ArrayList<>(List.of(new TermHistory(), new TermHistory()));
    private Grace grace = new Grace(null, SILENCE, 0);
    private long term = 1;
    private long termBeginNanos;
    private long index = 1;
    private long nanos;
    private int processIds;
    private int grants;
    private int notifications;
    private @Nullable Session holder;

    /** How many sessions have gone on with their lock or channel. */
    int continued;

    private final class Session {
        private long ofTerm = term;
        private int processId = ++processIds;
        private long aliveIndex = index;
        private long heardIndex = Claim.END;
        private boolean hasBackend = true;
        private boolean isAdmitted;

        /** The number of the grant that its client relies on; 0 for none. */
        private int grant;

        private int heard;
    }

    private static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String rule) {
            super(rule);
        }
    }

    GraceSimulation(long seed) {
        this.random = new SplittableRandom(seed);
        nodes.forEach(node -> node.opened(term));
        for (int i = 0; i < 3; i++) {
            sessions.add(new Session());
        }
    }

    /** The rule that a run with this seed breaks; empty if none. */
    public static String violation(long seed) {
        try {
            new GraceSimulation(seed).run();
            return "";
        } catch (Violation broken) {
            return String.valueOf(broken.getMessage());
        }
    }

    void run() {
        for (int step = 0; step < STEPS; step++) {
            nanos += Duration.ofMillis(random.nextInt(300)).toNanos();
            Session session = sessions.get(random.nextInt(sessions.size()));
            switch (random.nextInt(24)) {
                case 0 -> changeLeader(random.nextBoolean());
                case 1 -> drop(session);
                case 2 -> forget(random.nextInt(nodes.size()));
                case 3 -> {
                    boolean _ = grace.proceed(nanos);
                }
                case 4 -> endGrace();
                default -> act(session);
            }
            require(
                    nanos - termBeginNanos < Grace.LENGTH_MAX.toNanos() || grace.isOver(nanos),
                    "the term stays closed");
        }
    }

    private void act(Session session) {
        if (session.ofTerm != term) {
            reclaim(session);
        } else if (session.hasBackend && grace.isOver(nanos)) {
            work(session);
        }
    }

    private void work(Session session) {
        session.aliveIndex = index;
        switch (random.nextInt(5)) {
            case 0 -> {
                if (holder == null) {
                    holder = session;
                    session.grant = ++grants;
                }
            }
            case 1 -> {
                release(session);
                session.grant = 0;
            }
            case 2 -> {
                notifications++;
                append(node -> node.committed(index));
            }
            default -> {
                session.heardIndex = random.nextBoolean() ? index : Claim.END;
                session.heard = notifications;
            }
        }
    }

    private void reclaim(Session session) {
        if (!session.isAdmitted) {
            session.isAdmitted = grace.admits(claimOf(session), nanos);
            if (!session.isAdmitted) {
                replace(session);
            }
        } else if ((session.grant == 0 || holder == null) && grace.proceed(nanos)) {
            require(session.grant == 0 || session.grant == grants, "another session has had the lock meanwhile");
            require(!listens(session) || session.heard == notifications, "a listener has missed a notification");
            continued += session.grant != 0 || listens(session) ? 1 : 0;
            Session next = replace(session);
            next.grant = session.grant;
            next.heard = session.heard;
            next.heardIndex = listens(session) ? -1 : Claim.END;
            holder = next.grant == 0 ? holder : next;
        } else {
            replace(session);
        }
    }

    private static boolean listens(Session session) {
        return session.heardIndex != Claim.END;
    }

    private static Claim claimOf(Session session) {
        return new Claim(session.ofTerm, session.processId, session.aliveIndex, session.heardIndex);
    }

    private Session replace(Session ended) {
        var next = new Session();
        sessions.set(sessions.indexOf(ended), next);
        return next;
    }

    /** The session never learns of it. Sometimes so many others follow that the nodes forget it. */
    private void drop(Session session) {
        if (session.ofTerm == term && session.hasBackend) {
            session.hasBackend = false;
            release(session);
            append(node -> node.dropped(ByteBuffer.allocate(Integer.BYTES).putInt(0, session.processId), index));
        }
        if (random.nextInt(50) == 0) {
            ByteBuffer others = ByteBuffer.allocate(TermHistory.DROPS_MAX * Integer.BYTES);
            while (others.hasRemaining()) {
                others.putInt(++processIds);
            }
            append(node -> node.dropped(others.rewind(), index));
        }
    }

    private void release(Session session) {
        holder = session.equals(holder) ? null : holder;
    }

    /** The node restarts, and replays the log from a recent base. */
    private void forget(int node) {
        nodes.set(node, new TermHistory());
        nodes.get(node).within(term, index);
    }

    private void endGrace() {
        if (random.nextBoolean()) {
            grace.end(); // The leader does not wait for a node that it cannot reach.
        }
    }

    private void changeLeader(boolean isPlanned) {
        for (Session session : sessions) {
            session.isAdmitted = false;
            if (isPlanned && session.ofTerm == term && session.hasBackend) {
                session.aliveIndex = Claim.END;
            }
        }
        holder = null;
        term++;
        append(node -> node.opened(term));
        termBeginNanos = nanos;
        grace = new Grace(nodes.get(random.nextInt(nodes.size())).before(term), SILENCE, nanos);
    }

    private void append(Consumer<TermHistory> entry) {
        index++;
        nodes.forEach(entry);
    }

    private static void require(boolean holds, String violation) {
        if (!holds) {
            throw new Violation(violation);
        }
    }
}
