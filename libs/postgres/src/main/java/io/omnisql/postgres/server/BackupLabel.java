package io.omnisql.postgres.server;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the recovery of a base backup or a rewind begins.
 *
 * @param redo where the replay of its checkpoint begins
 * @param checkpoint the position of that checkpoint's record
 */
record BackupLabel(long redo, long checkpoint) {
    /** Reads the text of the file {@code backup_label}. */
    static BackupLabel parse(String text) throws IOException {
        return new BackupLabel(position("START WAL LOCATION", text), position("CHECKPOINT LOCATION", text));
    }

    private static long position(String field, String text) throws IOException {
        Matcher position =
                Pattern.compile(field + ": ([0-9A-F]{1,8})/([0-9A-F]{1,8})").matcher(text);
        if (!position.find()) {
            throw new IOException("The backup_label lacks its " + field);
        }
        return Long.parseLong(position.group(1), 16) << Integer.SIZE | Long.parseLong(position.group(2), 16);
    }
}
