package io.omnisql.backup.leader;

import com.fasterxml.jackson.annotation.JsonValue;
import io.omnisql.backup.archive.IncompatibleArchive;
import io.omnisql.backup.store.StoreException;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A condition of backups that an administrator must look at. */
public record Problem(Code code, String message, Instant since) {

    /** The kind of a problem. Its text is part of the admin API and of the metrics. */
    public enum Code {
        STORE_UNREACHABLE,
        STORE_DENIED,
        STORE_FULL,
        STORE_FAILED,
        ARCHIVE_INCOMPATIBLE,
        ARCHIVING_FAILED,
        WAL_GAP,
        BACKUP_FAILED,
        VERIFICATION_FAILED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The problem that a failed access to the archive shows. It continues {@code before} if that is of the same kind. */
    static Problem of(Exception failure, @Nullable Problem before) {
        return of(codeOf(failure), messageOf(failure), before);
    }

    static Problem of(Code code, String message, @Nullable Problem before) {
        return new Problem(code, message, before != null && before.code == code ? before.since : Instant.now());
    }

    private static Code codeOf(Exception failure) {
        return switch (failure) {
            case StoreException store ->
                switch (store.kind()) {
                    case UNREACHABLE -> Code.STORE_UNREACHABLE;
                    case DENIED -> Code.STORE_DENIED;
                    case FULL -> Code.STORE_FULL;
                    case FAILED -> Code.STORE_FAILED;
                };
            case IncompatibleArchive _ -> Code.ARCHIVE_INCOMPATIBLE;
            default -> Code.ARCHIVING_FAILED;
        };
    }

    /** The text of a failure for people. An unchecked exception is a defect, so its class is named too. */
    public static String messageOf(Exception failure) {
        String message = failure.getMessage();
        return message == null || failure instanceof RuntimeException ? failure.toString() : message;
    }

    Refusal refusal() {
        return Refusal.unavailable(code.toString(), message);
    }
}
