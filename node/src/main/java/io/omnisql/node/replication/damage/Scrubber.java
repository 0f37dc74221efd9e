package io.omnisql.node.replication.damage;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;

/** Reads all pages in the background, a few in each step, and passes unusual ones on to a check. One thread calls {@link #step}. */
final class Scrubber {
    /** The pause between two steps. */
    static final Duration STEP = Duration.ofSeconds(1);

    private static final Logger LOG = Logger.getLogger(Scrubber.class);
    private static final long STEP_BYTES_MIN = 256 << 10;

    private final Witness own;
    private final CheckSettings settings;
    private final Suspects suspects;
    private final AtomicBoolean isHurryRequested = new AtomicBoolean();

    private Iterator<Blocks> pass = Collections.emptyIterator();
    private boolean isHurried;
    private long nextPassNanos = System.nanoTime();
    private long stepBytes;
    private long creditBytes;

    Scrubber(Witness own, CheckSettings settings, Suspects suspects) {
        this.own = own;
        this.settings = settings;
        this.suspects = suspects;
    }

    /** Requests a pass at the maximum rate. Any thread. */
    void hurry() {
        isHurryRequested.set(true);
    }

    void step() {
        if (own.node().run() == null || suspects.isFull()) {
            return;
        }
        try {
            if (!(isHurried && pass.hasNext()) && isHurryRequested.getAndSet(false)) {
                begin(true);
            } else if (!pass.hasNext() && System.nanoTime() - nextPassNanos >= 0) {
                begin(false);
            }
            if (pass.hasNext()) {
                read();
            }
        } catch (IOException e) {
            LOG.debugf("The background check skips some pages: cause=%s", e.getMessage());
        }
    }

    /** A regular pass has a random order, so that a node that restarts often still reads all files. */
    private void begin(boolean hurried) throws IOException {
        List<Blocks> files = new ArrayList<>(own.files().newestFirst());
        stepBytes = (long) settings.rateKib() << 10;
        if (!hurried) {
            Collections.shuffle(files);
            long evenBytes = files.stream().mapToLong(Blocks::bytes).sum()
                    / settings.period().toSeconds();
            stepBytes = Math.min(stepBytes, Math.max(STEP_BYTES_MIN, evenBytes));
        }
        isHurried = hurried;
        pass = DataFiles.pieces(files);
        nextPassNanos = System.nanoTime() + settings.period().toNanos();
    }

    private void read() throws IOException {
        boolean hasChecksums = own.server().files().control().hasChecksums();
        creditBytes = Math.min(0, creditBytes) + stepBytes;
        while (creditBytes > 0 && pass.hasNext() && !suspects.isFull()) {
            Blocks piece = pass.next();
            creditBytes -= piece.bytes();
            DataFiles.Scan scan = own.files().scan(piece, hasChecksums);
            if (!scan.isRegular()) {
                suspects.add(piece, isHurried || scan.invalid().isPresent());
            }
        }
    }
}
