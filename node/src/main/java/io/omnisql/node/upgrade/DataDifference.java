package io.omnisql.node.upgrade;

import io.omnisql.node.replication.snapshot.SnapshotArchive;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.ControlFile;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * The source's new data without the relations that the conversion has left as they were. A standby that has replayed all old WAL has
 * those already. A relation is left out only as a whole, because the files of a standby may be shorter than the primary's.
 *
 * <p>It is a tar archive, in gzip's format for the sake of the checksum. The PostgreSQL of both sides must not run.
 *
 * @param files relative to {@code data}, each folder before its contents
 * @param shared the main files of the relations that the standby must have
 */
record DataDifference(Path data, List<Path> files, List<String> shared, long bytes, long leftOutBytes) {
    /** Every write replaces this time of modification, however coarse the clock is. */
    private static final FileTime UNCHANGED = FileTime.fromMillis(1_000_000_000_000L);

    private static final Pattern RELATION_FILE = Pattern.compile("(base/\\d+/\\d+)(_fsm|_vm|_init)?(\\.\\d+)?");
    private static final String SHARED_LIST = "shared_relations";
    private static final int WAL_PAGE_BYTES = 8 << 10;
    private static final int BUFFER_BYTES = 64 << 10;

    /** Call it before anything changes the old data. */
    static void mark(Path oldData) throws IOException {
        for (List<Path> files : relations(oldData).values()) {
            for (Path file : files) {
                Files.getFileAttributeView(
                                oldData.resolve(file), BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setTimes(UNCHANGED, null, null);
            }
        }
    }

    /** Compares the marked old data with the new ones, which were shut down cleanly. Reads no file of a relation. */
    static DataDifference between(Path oldData, DataFolder next) throws IOException {
        return between(oldData, next.data(), filesOfCheckpoint(next.control()));
    }

    /** Of the WAL it takes only these files. */
    static DataDifference between(Path oldData, Path newData, Set<Path> wal) throws IOException {
        List<String> shared = new ArrayList<>();
        Set<Path> leftOut = new HashSet<>();
        for (var relation : relations(newData).entrySet()) {
            Path init = Path.of(relation.getKey() + "_init");
            if (relation.getValue().contains(init)) { // A standby has no other fork of an unlogged relation.
                leftOut.addAll(relation.getValue());
                leftOut.remove(init);
            } else if (areUnchanged(relation.getValue(), oldData, newData)) {
                leftOut.addAll(relation.getValue());
                shared.add(relation.getKey());
            }
        }
        List<Path> files = new ArrayList<>();
        long bytes = 0;
        long leftOutBytes = 0;
        for (Path file : contents(newData)) {
            BasicFileAttributes attributes = attributes(newData.resolve(file));
            if (leftOut.contains(file)) {
                leftOutBytes += attributes.size();
            } else if (isForStandby(file, attributes.isDirectory(), wal)) {
                files.add(file);
                bytes += attributes.size();
            }
        }
        return new DataDifference(newData, files, shared, bytes, leftOutBytes);
    }

    /** Slots would need more WAL than the last checkpoint. */
    private static boolean isForStandby(Path file, boolean isFolder, Set<Path> wal) {
        if (file.startsWith("pg_replslot")) {
            return file.getNameCount() == 1;
        }
        return isFolder || !file.startsWith("pg_wal") || wal.contains(file);
    }

    private static boolean areUnchanged(List<Path> files, Path oldData, Path newData) throws IOException {
        for (Path file : files) {
            if (!attributes(newData.resolve(file)).lastModifiedTime().equals(UNCHANGED)
                    || !Files.exists(oldData.resolve(file))
                    || !Files.isSameFile(oldData.resolve(file), newData.resolve(file))) {
                return false;
            }
        }
        return true;
    }

    /** The record may continue on the next page. */
    private static Set<Path> filesOfCheckpoint(ControlFile control) {
        return Set.copyOf(Stream.of(control.checkpoint(), control.checkpoint() + WAL_PAGE_BYTES)
                .map(position -> Path.of("pg_wal", Lsn.fileName(control.checkpointTimeline(), position)))
                .toList());
    }

    /** Whether it leaves most of the data out. Otherwise a snapshot is as quick, and leaves one more copy of the old data. */
    boolean savesTime() {
        return leftOutBytes > bytes;
    }

    void write(Path archive) throws IOException {
        try (var tar = new TarArchiveOutputStream(new Uncompressed(Files.newOutputStream(archive)))) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            byte[] list = String.join("\n", shared).getBytes(StandardCharsets.US_ASCII);
            tar.putArchiveEntry(entry(SHARED_LIST, list.length));
            tar.write(list);
            tar.closeArchiveEntry();
            for (Path file : files) {
                write(file, tar);
            }
        }
    }

    private void write(Path file, TarArchiveOutputStream tar) throws IOException {
        BasicFileAttributes attributes = attributes(data.resolve(file));
        if (attributes.isDirectory()) {
            tar.putArchiveEntry(entry(file + "/", 0));
        } else if (attributes.isRegularFile()) {
            tar.putArchiveEntry(entry(file.toString(), attributes.size()));
            try (InputStream in = Files.newInputStream(data.resolve(file), LinkOption.NOFOLLOW_LINKS)) {
                in.transferTo(tar);
            }
        } else {
            throw new IOException(file + " is no plain file");
        }
        tar.closeArchiveEntry();
    }

    private static TarArchiveEntry entry(String name, long bytes) {
        var entry = new TarArchiveEntry(name);
        entry.setSize(bytes);
        return entry;
    }

    /** Unpacks an archive into an empty folder, and adds hard links to the old files of the relations that it leaves out. */
    static void apply(InputStream archive, Path oldData, Path target) throws IOException {
        try (var checked = new GZIPInputStream(archive, BUFFER_BYTES)) {
            SnapshotArchive.extract(checked, target, () -> {});
            checked.transferTo(OutputStream.nullOutputStream());
        }
        Map<String, List<Path>> own = relations(oldData);
        for (String relation : Files.readAllLines(target.resolve(SHARED_LIST))) {
            List<Path> files = own.getOrDefault(relation, List.of());
            if (!files.contains(Path.of(relation))) {
                throw new IOException("its old data lack " + relation);
            }
            for (Path file : files) {
                Files.createLink(target.resolve(file), oldData.resolve(file));
            }
        }
        Files.delete(target.resolve(SHARED_LIST));
    }

    /** The forks and segments of each relation, by its main file. */
    private static Map<String, List<Path>> relations(Path data) throws IOException {
        Map<String, List<Path>> relations = new TreeMap<>();
        for (Path file : contents(data)) {
            Matcher name = RELATION_FILE.matcher(file.toString());
            if (name.matches() && attributes(data.resolve(file)).isRegularFile()) {
                relations.computeIfAbsent(name.group(1), _ -> new ArrayList<>()).add(file);
            }
        }
        return relations;
    }

    private static List<Path> contents(Path data) throws IOException {
        try (Stream<Path> paths = Files.walk(data)) {
            return paths.skip(1).map(data::relativize).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static BasicFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    /** Clients wait meanwhile, and compression is slower than the network. */
    private static final class Uncompressed extends GZIPOutputStream {
        Uncompressed(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.NO_COMPRESSION);
        }
    }
}
