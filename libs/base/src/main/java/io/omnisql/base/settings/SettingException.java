package io.omnisql.base.settings;

import io.omnisql.base.file.SettingsFile;

/** A setting is missing, wrong or unknown. The message is for the user. */
public final class SettingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** @param where the key or the file with the problem */
    public SettingException(String where, String problem) {
        this(where + ": " + problem);
    }

    private SettingException(String message) {
        super(message);
    }

    /** The error with the place of the key with which its message begins, if the file has that key. */
    public static SettingException located(IllegalArgumentException error, SettingsFile file) {
        String message = String.valueOf(error.getMessage());
        return new SettingException(file.lines().reversed().stream()
                .filter(line -> message.startsWith(line.key() + ": "))
                .map(line -> message + " (" + file.place(line) + ")")
                .findFirst()
                .orElse(message));
    }
}
