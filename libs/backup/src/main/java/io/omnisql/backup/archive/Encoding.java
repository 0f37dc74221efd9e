package io.omnisql.backup.archive;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Compression with zstd, and encryption around it. The end of a name says which of them an object has. */
record Encoding(Keys keys) {
    private static final int LEVEL = 1;

    /** The end of the names of new objects. */
    String suffix() {
        return suffix(keys.encrypts());
    }

    static String suffix(boolean isEncrypted) {
        return isEncrypted ? ".zst.age" : ".zst";
    }

    OutputStream encrypting(OutputStream out) throws IOException {
        return keys.encrypts() ? keys.encrypting(out) : out;
    }

    InputStream decrypting(String key, InputStream in) throws IOException {
        return key.endsWith(suffix(true)) ? keys.decrypting(key, in) : in;
    }

    /** @param workers the number of threads; with 0 the caller's thread compresses */
    static OutputStream compressing(OutputStream out, int workers) throws IOException {
        load();
        return new ZstdOutputStreamNoFinalizer(out, LEVEL).setChecksum(true).setWorkers(workers);
    }

    static InputStream decompressing(InputStream in) throws IOException {
        load();
        return new ZstdInputStreamNoFinalizer(in);
    }

    private static void load() throws IOException {
        try {
            Native.load();
        } catch (LinkageError e) {
            throw new IOException("The library of zstd cannot be loaded; java.io.tmpdir must allow execution: " + e, e);
        }
    }
}
