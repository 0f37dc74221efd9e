package io.omnisql.base.settings;

/** A setting is missing, wrong or unknown. The message is for the user. */
public final class SettingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** @param where the key or the file with the problem */
    public SettingException(String where, String problem) {
        super(where + ": " + problem);
    }
}
