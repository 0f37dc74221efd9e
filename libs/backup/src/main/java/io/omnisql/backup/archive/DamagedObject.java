package io.omnisql.backup.archive;

import java.io.IOException;

/** An object of the archive is missing, is damaged, or cannot be decrypted. */
public final class DamagedObject extends IOException {
    private static final long serialVersionUID = 1;

    private final String key;

    /** The reason continues the sentence "The object KEY …". */
    public DamagedObject(String key, String reason) {
        super("The object " + key + " " + reason);
        this.key = key;
    }

    /** The key of the object, below the store's location. */
    public String key() {
        return key;
    }
}
