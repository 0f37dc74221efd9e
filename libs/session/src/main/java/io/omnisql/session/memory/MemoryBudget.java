package io.omnisql.session.memory;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory that clients make this node keep, in one {@link Account} for each holder.
 *
 * <p>What a holder can wait for or do without, it must reserve. It gets that only while it leaves a part of the rest to others, so large
 * holders are stopped first. What it has already, it only reports. If that exceeds the budget, the largest holders are evicted.
 *
 * <p>Thread-safe; never blocks for long.
 */
public final class MemoryBudget {
    /** The error with which an evicted session ends. */
    public static final SqlError EVICTED = SqlError.withHint(
            SqlState.OUT_OF_MEMORY,
            "terminating connection: the node's memory for clients is used up, and this session holds most of it",
            "Read answers sooner, keep smaller statements and settings, or give the node a larger heap.");

    /** An account may grow to this multiple of what stays free. */
    private static final int FREE_FACTOR = 4;

    /** Reservations leave this fraction of the budget to what is only reported, such as small requests. */
    private static final int HEADROOM_SHARE = 6;

    /** An account that insists displaces one of this many times its size. */
    private static final int DISPLACING_FACTOR = 8;

    /** No account below this fraction of the budget is displaced, because that would help little. */
    private static final int DISPLACED_SHARE = 128;

    /** An account up to this size may use half of the headroom. */
    private static final int SMALL_BYTES = 32 << 10;

    /** Reports count in steps of this size, so most requests need no lock. */
    public static final int STEP_BYTES = 4 << 10;

    private final long bytesMax;
    private final long headroom;
    private final NavigableSet<Account> evictable =
            new TreeSet<>(Comparator.comparingLong(Account::bytes).thenComparingLong(account -> account.id));
    private final NavigableSet<Account> waiting = new TreeSet<>(
            Comparator.<Account>comparingLong(account -> account.awaited).thenComparingLong(account -> account.ticket));
    private long sequence;
    private volatile long used;

    /** Holds memory that can be freed. Both methods are called on any thread, with the budget's lock, so they must only schedule a task. */
    public interface Holder {
        /** The account is closed, and its memory must be freed. */
        void evict();

        /** The account has got the reservation that it has waited for. */
        default void granted() {}
    }

    /** A budget of which nothing is used. */
    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
        this.headroom = bytesMax / HEADROOM_SHARE;
    }

    /** The size of the budget. */
    public long bytesMax() {
        return bytesMax;
    }

    /** The sum of all accounts. */
    public long used() {
        return used;
    }

    /** Whether a reservation of this size can succeed when nothing else is used. */
    public boolean canEverReserve(long bytes) {
        return fits(bytes, bytes);
    }

    /** Opens an account whose holder can be evicted. */
    public synchronized Account open(Holder holder) {
        return new Account(sequence++, holder);
    }

    /** Opens an account that is never evicted, so it must reserve all that it uses. */
    public synchronized Account open() {
        return new Account(sequence++, null);
    }

    private boolean fits(long ofAccount, long ofAll) {
        return ofAccount <= SMALL_BYTES
                ? ofAll <= bytesMax - headroom / 2
                : ofAccount <= FREE_FACTOR * (bytesMax - headroom - ofAll);
    }

    private void balance() {
        while (used > bytesMax && !evictable.isEmpty()) {
            evictable.getLast().evict();
        }
        while (!waiting.isEmpty() && waiting.getFirst().hasRoomFor(waiting.getFirst().awaited)) {
            waiting.removeFirst().grant();
        }
    }

    /** The memory of one holder. One thread at a time may use it. */
    public final class Account implements AutoCloseable {
        private final long id;
        private final @Nullable Holder holder;
        private volatile long reported;
        private volatile long reserved;
        private volatile long awaited;
        private long ticket;
        private boolean isClosed;

        private Account(long id, @Nullable Holder holder) {
            this.id = id;
            this.holder = holder;
        }

        /** The budget that it belongs to. */
        public MemoryBudget budget() {
            return MemoryBudget.this;
        }

        /** Sets what the holder keeps beside its reservation. This or another account may be evicted for it. */
        public void report(long bytes) {
            if (bytes >= reported + STEP_BYTES || bytes < reported - STEP_BYTES / 2) {
                synchronized (MemoryBudget.this) {
                    set(bytes - bytes % STEP_BYTES, reserved);
                    balance();
                }
            }
        }

        /** Whether it may grow by these bytes now. */
        public boolean hasRoomFor(long more) {
            return fits(bytes() + more, used + more);
        }

        /** Like {@link #hasRoomFor}, but evicts much larger accounts for it. If it waits for a reservation that now fits, it gets that out of turn. */
        public boolean makeRoomFor(long more) {
            if (awaited == 0 && hasRoomFor(more)) {
                return true;
            }
            synchronized (MemoryBudget.this) {
                while (!hasRoomFor(more)
                        && !evictable.isEmpty()
                        && evictable.getLast().bytes()
                                >= Math.max(DISPLACING_FACTOR * (bytes() + more), bytesMax / DISPLACED_SHARE)) {
                    evictable.getLast().evict();
                }
                boolean hasRoom = hasRoomFor(more);
                if (awaited > 0 && hasRoomFor(awaited) && waiting.remove(this)) {
                    grant();
                }
                balance();
                return hasRoom;
            }
        }

        /** The size of its reservation. */
        public long reserved() {
            return reserved;
        }

        /** Raises its reservation to this size, if there is room. */
        public boolean tryReserve(long bytes) {
            if (bytes <= reserved) {
                return true;
            }
            synchronized (MemoryBudget.this) {
                boolean hasRoom = !isClosed && awaited == 0 && hasRoomFor(bytes - reserved);
                if (hasRoom) {
                    set(reported, bytes);
                }
                return hasRoom || bytes <= reserved;
            }
        }

        /** Queues for a first reservation, unless it has one or waits already. The smallest one is {@link Holder#granted granted} first. */
        public void awaitReservation(long bytes) {
            synchronized (MemoryBudget.this) {
                if (!isClosed && awaited == 0 && reserved == 0) {
                    awaited = bytes;
                    ticket = sequence++;
                    waiting.add(this);
                    balance();
                }
            }
        }

        /** The size of the reservation that it waits for; 0 for none. */
        public long awaited() {
            return awaited;
        }

        /** Gives its reservation back, or stops waiting for one. */
        public void release() {
            if (awaited > 0 || reserved > 0) {
                synchronized (MemoryBudget.this) {
                    stopWaiting();
                    set(reported, 0);
                    balance();
                }
            }
        }

        /** Gives everything back. Nothing counts afterwards. */
        @Override
        public void close() {
            synchronized (MemoryBudget.this) {
                empty();
                balance();
            }
        }

        private long bytes() {
            return reported + reserved;
        }

        private void grant() {
            set(reported, awaited);
            awaited = 0;
            if (holder != null) {
                holder.granted();
            }
        }

        private void evict() {
            empty();
            if (holder != null) {
                holder.evict();
            }
        }

        private void empty() {
            stopWaiting();
            set(0, 0);
            isClosed = true;
        }

        private void stopWaiting() {
            waiting.remove(this);
            awaited = 0;
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // Writers have the lock.
        private void set(long nowReported, long nowReserved) {
            if (isClosed) {
                return;
            }
            evictable.remove(this);
            used += nowReported + nowReserved - bytes();
            reported = nowReported;
            reserved = nowReserved;
            if (holder != null && bytes() > 0) {
                evictable.add(this);
            }
        }
    }
}
