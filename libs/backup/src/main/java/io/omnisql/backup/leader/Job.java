package io.omnisql.backup.leader;

import com.fasterxml.jackson.annotation.JsonValue;
import io.omnisql.backup.archive.BaseBackup;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A base backup or a verification, from its request to its end. Thread-safe. */
public final class Job {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z-'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final String id = TIME.format(Instant.now())
            + HexFormat.of().toHexDigits((short) ThreadLocalRandom.current().nextInt());
    private final Kind kind;
    private final @Nullable String name;
    private final String backupId;
    private State state = State.WAITING;
    private Task.@Nullable Progress progress;
    private @Nullable Long node;
    private @Nullable Instant startedAt;
    private @Nullable Instant finishedAt;
    private @Nullable String message;

    /** What a job does. */
    public enum Kind {
        BACKUP,
        VERIFICATION;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A job goes through these in their order, and ends with one of the last two. */
    public enum State {
        WAITING,
        RUNNING,
        SUCCEEDED,
        FAILED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A job in the admin API. */
    public record View(
            String id,
            Kind kind,
            @Nullable String name,
            State state,
            @Nullable String phase,
            @Nullable Long node,
            @Nullable Instant startedAt,
            @Nullable Instant finishedAt,
            long doneBytes,
            long totalBytes,
            String backupId,
            @Nullable String message) {

        /** The job that has taken this backup, perhaps under another leader. */
        static View of(BaseBackup backup) {
            return new View(
                    backup.id(),
                    Kind.BACKUP,
                    backup.name(),
                    State.SUCCEEDED,
                    null,
                    backup.node(),
                    backup.startedAt(),
                    backup.finishedAt(),
                    backup.databaseBytes(),
                    backup.databaseBytes(),
                    backup.id(),
                    null);
        }

        boolean hasEnded() {
            return finishedAt != null;
        }
    }

    private Job(Kind kind, @Nullable String name, @Nullable String verified) {
        this.kind = kind;
        this.name = name;
        this.backupId = verified == null ? id : verified;
    }

    static Job backup(@Nullable String name) {
        return new Job(Kind.BACKUP, name, null);
    }

    static Job verification(BaseBackup backup) {
        return new Job(Kind.VERIFICATION, null, backup.id());
    }

    synchronized void start(Instant now) {
        state = State.RUNNING;
        startedAt = now;
    }

    synchronized void assignTo(long worker) {
        node = worker;
    }

    synchronized void report(Task.Progress reached) {
        progress = reached;
    }

    synchronized void end(State result, String text, Instant now) {
        state = result;
        message = text;
        finishedAt = now;
    }

    synchronized View view() {
        return new View(
                id,
                kind,
                name,
                state,
                progress == null || finishedAt != null ? null : progress.phase(),
                node,
                startedAt,
                finishedAt,
                progress == null ? 0 : progress.doneBytes(),
                progress == null ? 0 : progress.totalBytes(),
                backupId,
                message);
    }
}
