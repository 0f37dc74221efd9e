package io.omnisql.backup.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.opendal.NativeLibrary;

/** OpenDAL unpacks its native library of 45 MB into a temporary file, which each killed process would leave behind. */
final class OpenDalLibrary {
    private static final Path MAPPINGS = Path.of("/proc/self/maps");

    /** An installed library has no number in its name. */
    private static final Pattern UNPACKED = Pattern.compile("(?m) (/.*/libopendal_java\\d+\\.so)$");

    private static boolean isLoaded;

    private OpenDalLibrary() {}

    /** Loads the library and, on Linux, deletes that file. */
    static synchronized void load() throws IOException {
        NativeLibrary.loadLibrary();
        if (!isLoaded && Files.isReadable(MAPPINGS)) {
            isLoaded = true;
            Matcher file = UNPACKED.matcher(new String(Files.readAllBytes(MAPPINGS), StandardCharsets.UTF_8));
            if (file.find()) {
                Files.deleteIfExists(Path.of(file.group(1)));
            }
        }
    }
}
