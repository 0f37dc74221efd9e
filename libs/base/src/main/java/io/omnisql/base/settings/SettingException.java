package io.omnisql.base.settings;

import io.omnisql.base.file.SettingsFile;

/** A setting is missing, wrong or unknown. The message is for the user. */
public final class SettingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String where;
    private final String problem;

    /** @param where the key or the file with the problem */
    public SettingException(String where, String problem) {
        super(where + ": " + problem);
        this.where = where;
        this.problem = problem;
    }

    /** This error with the place of its key, if the file has that key. */
    public SettingException locatedIn(SettingsFile file) {
        return file.lines().reversed().stream()
                .filter(line -> line.key().equals(where))
                .map(line -> new SettingException(where, problem + " (" + file.place(line) + ")"))
                .findFirst()
                .orElse(this);
    }
}
