package io.omnisql.base.file;

import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** A value from files that may be replaced, such as a certificate. It stays in use until the new files are usable. Thread-safe. */
public final class Reloadable<T> implements Supplier<T> {
    private Object version; // Guarded by this.
    private volatile T value;

    /** @param version equal as long as the files are the same, such as their times or their content */
    public Reloadable(Object version, T value) {
        this.version = version;
        this.value = value;
    }

    /** The last usable value. Never blocks. */
    @Override
    public T get() {
        return value;
    }

    /** Loads the value if the version differs, and returns whether it did. If the loader throws, the next call tries again. */
    public synchronized boolean reload(Object current, Callable<T> loader) throws Exception {
        if (current.equals(version)) {
            return false;
        }
        value = loader.call();
        version = current;
        return true;
    }
}
