package io.omnisql.postgres.log;

import io.omnisql.postgres.log.LogMessage.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits what PostgreSQL's processes write to their common pipe into messages. Not thread-safe.
 *
 * <p>While the pipe is full, another process can write into a message of more than 4,096 bytes. Its rest has no header and may hold a
 * secret, so from then on all text without a header is dropped. The rest can also land within another torn message, so clients' long
 * messages {@link LogMessage#mayBeMixed may be mixed} until the pipe has free space again.
 */
public final class LogParser {
    static final int PART_CHARS_MAX = 64 << 10;

    private static final String CUT = " [cut]";
    private static final int PAGE_BYTES = 4_096;

    /** Such a message is written in one piece, and the pieces of two torn ones are hardly ever so short together. */
    private static final int SHORT_CHARS_MAX = 1_000;

    private static final int PARTS_MAX = 16;
    private static final Pattern LABEL = Pattern.compile("([A-Z]{3,9}):  ");
    private static final Pattern END_OF_PART = Pattern.compile("\n(?!\t)");

    /** A full pipe holds more, although its pages may be half empty. */
    private final int calmBytesMax;

    private final Consumer<LogMessage> receiver;
    private final List<Part> parts = new ArrayList<>();

    /** What has followed {@link #header}. */
    private final StringBuilder pending = new StringBuilder();

    private LogHeader header = LogHeader.NONE;

    /** An earlier reader may have stopped within a message. */
    private Tear tear = Tear.PAST;

    private enum Tear {
        NONE,
        RECENT,
        PAST
    }

    /**
     * The receiver gets each message during the call of {@link #read} that completes it.
     *
     * @param pipeBytes the capacity of the pipe; negative if it is unknown
     */
    public LogParser(int pipeBytes, Consumer<LogMessage> receiver) {
        this.calmBytesMax = Math.max(PAGE_BYTES, pipeBytes / 4);
        this.receiver = receiver;
    }

    /** Takes all that the pipe holds. */
    public void read(String text) {
        if (tear == Tear.RECENT && pending.isEmpty() && text.length() < calmBytesMax) {
            tear = Tear.PAST;
        }
        int searched = Math.max(0, pending.length() - LogHeader.CHARS_MAX);
        Matcher next = LogHeader.PATTERN.matcher(pending.append(text));
        int taken = 0;
        while (next.find(Math.max(searched, taken))) {
            take(pending.substring(taken, next.start()));
            header = LogHeader.of(next);
            taken = next.end();
        }
        pending.delete(0, taken);
        int tail = Math.max(0, pending.length() - LogHeader.CHARS_MAX);
        if (endsWithLine() && pending.indexOf(LogHeader.START, tail) < 0) {
            finish();
        } else if (tail > PART_CHARS_MAX) {
            pending.delete(PART_CHARS_MAX, tail);
        }
    }

    /** A new server begins to write, and no process of the previous one is left. */
    public void restart() {
        finish();
        tear = Tear.NONE;
    }

    /** A line break after another one begins a header. */
    private boolean endsWithLine() {
        int last = pending.length() - 1;
        return last > 0 && pending.charAt(last) == '\n' && pending.charAt(last - 1) != '\n';
    }

    private void finish() {
        take(pending.toString());
        pending.setLength(0);
        header = LogHeader.NONE;
        passOn();
    }

    private void take(String all) {
        boolean hasHeader = !header.processId().isEmpty();
        if ((hasHeader || !all.isEmpty()) && !all.endsWith("\n")) {
            tear = Tear.RECENT;
        }
        String text = all.substring(0, Math.min(all.length(), PART_CHARS_MAX));
        Matcher label = LABEL.matcher(text);
        if (!hasHeader || !label.lookingAt()) {
            takeWithoutHeader(text);
            return;
        }
        Matcher end = END_OF_PART.matcher(text);
        boolean isWhole = end.find() && (end.end() < text.length() || text.length() == all.length());
        String body = isWhole ? text.substring(label.end(), end.start()) : text.substring(label.end()) + CUT;
        add(new Part(header, label.group(1), body.replace("\n\t", "\n")));
        takeWithoutHeader(isWhole ? text.substring(end.end()) : "");
    }

    private void add(Part part) {
        if (part.isMain() || parts.size() == PARTS_MAX || !isOfSameProcess(part)) {
            passOn();
        }
        String state = part.header().state() + ": ";
        boolean hasState = part.isMain() && part.text().startsWith(state);
        parts.add(hasState ? part.withText(part.text().substring(state.length())) : part);
    }

    private boolean isOfSameProcess(Part part) {
        return parts.isEmpty()
                || parts.getFirst().header().processId().equals(part.header().processId());
    }

    /** Such as the lines from before the settings are read, or those of the C library. */
    private void takeWithoutHeader(String text) {
        if (text.startsWith("\t") || text.startsWith("\n")) {
            tear = Tear.RECENT;
        } else if (tear == Tear.NONE && !text.isBlank()) {
            passOn();
            receiver.accept(new LogMessage(List.of(new Part(LogHeader.NONE, "", text.stripTrailing())), false));
        }
    }

    private void passOn() {
        if (!parts.isEmpty()) {
            boolean mayBeMixed = tear == Tear.RECENT
                    && parts.getFirst().header().isOfClient()
                    && parts.stream().mapToInt(part -> part.text().length()).sum() > SHORT_CHARS_MAX;
            var message = new LogMessage(List.copyOf(parts), mayBeMixed);
            parts.clear();
            receiver.accept(message);
        }
    }
}
