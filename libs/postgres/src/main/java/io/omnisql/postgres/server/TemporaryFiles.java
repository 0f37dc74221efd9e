package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of sorts, hashes and cursors. {@code pg_ls_tmpdir} would miss those of parallel queries, which are in folders. */
public record TemporaryFiles(DataFolder files) {
    private static final Pattern OWNER = Pattern.compile("pgsql_tmp(\\d{1,9})\\.");
    private static final int VOLUME_SHARE = 4;

    /** The default of {@code temp_file_limit}: a quarter of the volume, or -1 if the file system reports no size. */
    long defaultLimitKib() {
        long volumeKib = files.totalBytes() >> 10;
        return volumeKib == 0 ? -1 : Math.min(volumeKib / VOLUME_SHARE, Integer.MAX_VALUE);
    }

    /** Their size by the id of the process that owns them. */
    public Map<Integer, Long> bytesByProcess() throws IOException {
        Path folder = files.data().resolve("base/pgsql_tmp");
        Map<Integer, Long> bytes = new HashMap<>();
        LiveFolder.walk(folder, (file, attributes) -> {
            Matcher owner = OWNER.matcher(folder.relativize(file).toString());
            if (attributes.isRegularFile() && owner.lookingAt()) {
                bytes.merge(Integer.valueOf(owner.group(1)), attributes.size(), Long::sum);
            }
            return true;
        });
        return bytes;
    }
}
