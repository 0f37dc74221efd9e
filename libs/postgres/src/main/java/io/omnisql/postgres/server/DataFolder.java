package io.omnisql.postgres.server;

import io.omnisql.base.file.DurableFile;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.base.settings.SettingException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * PostgreSQL's files. PostgreSQL owns {@code pgdata}, the node owns the folder that contains it. The node, which may be root, puts files
 * into {@code pgdata} only by renaming: an attacker who controls PostgreSQL could otherwise redirect its writes with symbolic links.
 */
public final class DataFolder {
    private static final String TRANSIENT = "pg_stat_tmp";
    /** The name of a WAL file begins with its timeline. */
    static final int TIMELINE_DIGITS = 8;

    private static final int PID_FILE_BYTES_MAX = 8 << 10;
    private static final int VERSION_BYTES_MAX = 16;
    private static final int LABEL_BYTES_MAX = 8 << 10;
    private static final int HISTORY_BYTES_MAX = 16 << 20;
    private static final int ZEROS_BYTES = 128 << 10;
    private static final int STATUS_LINE = 7;
    private static final int SLOT_DATABASE_OFFSET = 80;
    private static final Pattern WAL_FILE = Pattern.compile("[0-9A-F]{8}([0-9A-F]{16}|\\.history)");

    private final Path folder;
    private final ProcessUser user;
    private long replacedBytes = -1; // Guarded by this; negative while unknown.

    /** Writes PostgreSQL's files into an empty folder. */
    @FunctionalInterface
    public interface Filling {
        /** The caller makes the files durable. */
        void fill(Path folder) throws IOException;
    }

    DataFolder(Path folder, ProcessUser user) {
        this.folder = folder.toAbsolutePath();
        this.user = user;
    }

    /** The files in this folder, only for reading them. */
    public static DataFolder at(Path folder) {
        return new DataFolder(folder, ProcessUser.SAME);
    }

    Path folder() {
        return folder;
    }

    /** The folder {@code pgdata}, only for reading it. */
    public Path data() {
        return folder.resolve("pgdata");
    }

    private Path incoming() {
        return folder.resolve("pgdata.incoming");
    }

    private Path replaced() {
        return folder.resolve("pgdata.replaced");
    }

    /** Whether PostgreSQL's data exist. */
    public boolean exists() {
        return Files.exists(data().resolve("PG_VERSION"));
    }

    /** Throws {@link SettingException} if the data are of another major version. Missing or damaged data pass: the node replaces them. */
    public void checkVersion(PostgresVersion wanted) throws IOException {
        if (!exists()) {
            return;
        }
        String found = StandardCharsets.ISO_8859_1
                .decode(head(data().resolve("PG_VERSION"), VERSION_BYTES_MAX))
                .toString()
                .strip();
        if (found.matches("\\d\\d") && !found.equals(wanted.toString())) {
            throw new SettingException(
                    PostgresVersion.KEY,
                    "it is " + wanted + ", but " + data() + " has data of PostgreSQL " + found
                            + ". Start the node with that version; \"omnisql upgrade\" changes it");
        }
    }

    /** Has the kernel write all changed files of this disk. Nothing relies on it: PostgreSQL and the log make their files durable. */
    public void writeBack() {
        boolean _ = Posix.syncFileSystem(folder);
    }

    /** Free space on the disk, in bytes. */
    public long usableBytes() {
        return folder.toFile().getUsableSpace();
    }

    /** Size of the disk, in bytes. */
    public long totalBytes() {
        return folder.toFile().getTotalSpace();
    }

    /** Reads the control file. */
    public ControlFile control() throws IOException {
        return ControlFile.decode(head(data().resolve("global/pg_control"), ControlFile.BYTES));
    }

    /** Makes sure that what {@link #control} has returned survives a power cut. */
    public void forceControl() throws IOException {
        try (var file = FileChannel.open(data().resolve("global/pg_control"), LinkOption.NOFOLLOW_LINKS)) {
            file.force(false);
        }
    }

    /** Whether the control file is missing or has a wrong checksum. Other failures, such as too many open files, prove nothing. */
    public boolean isControlDamaged() {
        try {
            return !ControlFile.isIntact(head(data().resolve("global/pg_control"), ControlFile.BYTES));
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    /** Whether a running PostgreSQL has announced that it accepts sessions. */
    boolean isAnnouncedReady() throws IOException {
        try {
            String text = StandardCharsets.ISO_8859_1
                    .decode(head(data().resolve("postmaster.pid"), PID_FILE_BYTES_MAX))
                    .toString();
            return text.lines().skip(STATUS_LINE).anyMatch(line -> line.startsWith("ready"));
        } catch (NoSuchFileException notYet) {
            return false;
        }
    }

    private static ByteBuffer head(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return ByteBuffer.wrap(in.readNBytes(bytesMax));
        }
    }

    /** The names of the segments and history files in {@code pg_wal}, in ascending order. */
    public List<String> walFiles() throws IOException {
        try (Stream<Path> files = Files.list(data().resolve("pg_wal"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(WAL_FILE.asMatchPredicate())
                    .sorted()
                    .toList();
        }
    }

    /** Opens a file of {@code pg_wal} for reading. */
    public FileChannel openWal(String name) throws IOException {
        return FileChannel.open(
                data().resolve("pg_wal").resolve(name), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    }

    /** Reports writes to the files of {@code pg_wal}. */
    public FolderWatch watchWal() throws IOException {
        return new FolderWatch(data().resolve("pg_wal"));
    }

    /** Durably overwrites a segment with zeros from this offset on, which needs no free space. PostgreSQL must not run. */
    public void eraseWal(String name, int offset) throws IOException {
        try (FileChannel file = Folders.openIn(data(), "pg_wal", name)) {
            ByteBuffer zeros = ByteBuffer.allocate(ZEROS_BYTES);
            long size = file.size();
            long position = offset;
            while (position < size) {
                position += file.write(zeros.slice(0, (int) Math.min(ZEROS_BYTES, size - position)), position);
            }
            file.force(false);
        }
    }

    /** Durably adds a file to {@code pg_wal}. PostgreSQL must not run. */
    void writeWal(String name, FileChannel content) throws IOException {
        Path fresh = folder.resolve("segment.new");
        Files.copy(Channels.newInputStream(content), fresh, StandardCopyOption.REPLACE_EXISTING);
        user.give(fresh);
        DurableFile.force(fresh);
        Folders.moveInto(fresh, data(), "pg_wal", name);
        DurableFile.force(data().resolve("pg_wal"));
    }

    /** Copies a file into one without a name, which disappears when it is closed. Both channels stay at their positions. */
    FileChannel temporaryCopy(FileChannel original) throws IOException {
        FileChannel copy = FileChannel.open(
                folder.resolve("copy.new"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        try {
            long bytes = original.size();
            while (copy.position() < bytes) {
                if (original.transferTo(copy.position(), bytes, copy) == 0) {
                    throw new IOException("A file has shrunk while it was copied");
                }
            }
            return copy.position(0);
        } catch (IOException e) {
            copy.close();
            throw e;
        }
    }

    /** Adds an empty file to a folder in {@code pgdata}. PostgreSQL must not run. */
    void createEmpty(String child, String name) throws IOException {
        Path empty = Files.write(folder.resolve("empty.new"), new byte[0]);
        user.give(empty);
        Folders.moveInto(empty, data(), child, name);
    }

    /** Where the recovery of a base backup or a rewind begins. */
    Optional<BackupLabel> backupLabel() throws IOException {
        try {
            ByteBuffer bytes = head(data().resolve("backup_label"), LABEL_BYTES_MAX);
            return Optional.of(
                    BackupLabel.parse(StandardCharsets.ISO_8859_1.decode(bytes).toString()));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /** Durably deletes the segments and history files of all later timelines. PostgreSQL must not run. */
    public void deleteTimelinesAfter(int timeline) throws IOException {
        Folders.deleteIn(
                data(),
                "pg_wal",
                name -> WAL_FILE.matcher(name).matches()
                        && HexFormat.fromHexDigits(name, 0, TIMELINE_DIGITS) > timeline);
        DurableFile.force(data().resolve("pg_wal"));
    }

    /** Durably deletes these files of {@code pg_wal}. PostgreSQL must not run. */
    public void deleteWal(Set<String> names) throws IOException {
        Folders.deleteIn(data(), "pg_wal", names::contains);
        DurableFile.force(data().resolve("pg_wal"));
    }

    /** Reads the history file of a timeline. */
    String history(int timeline) throws IOException {
        Path file = data().resolve("pg_wal").resolve(historyName(timeline));
        return StandardCharsets.ISO_8859_1.decode(head(file, HISTORY_BYTES_MAX)).toString();
    }

    /** Durably makes this timeline the only one, with an empty history. PostgreSQL must not run. */
    void keepOnlyTimeline(int timeline) throws IOException {
        Folders.deleteIn(
                data(),
                "pg_wal",
                name -> WAL_FILE.matcher(name).matches()
                        && HexFormat.fromHexDigits(name, 0, TIMELINE_DIGITS) != timeline);
        Path empty = folder.resolve("history.new");
        DurableFile.write(empty, new byte[0]);
        user.give(empty);
        Folders.moveInto(empty, data(), "pg_wal", historyName(timeline));
        DurableFile.force(data().resolve("pg_wal"));
    }

    private static String historyName(int timeline) {
        return HexFormat.of().withUpperCase().toHexDigits(timeline) + ".history";
    }

    /** Makes PostgreSQL's user the owner of a file or folder of the node. */
    void give(Path path) throws IOException {
        user.give(path);
    }

    /** Deletes the replication slots except the anchor. On a standby they would keep WAL for ever. PostgreSQL must not run. */
    void deleteSlots() throws IOException {
        Folders.deleteIn(data(), "pg_replslot", name -> !name.equals(Names.ANCHOR_SLOT));
    }

    /** Deletes the anchor and the logical slots of clients. PostgreSQL must not run. */
    void deleteLogicalSlots() throws IOException {
        Path slots = data().resolve("pg_replslot");
        if (!Files.isDirectory(slots)) {
            return; // PostgreSQL reports that.
        }
        try (Stream<Path> all = Files.list(slots)) {
            for (Path slot : all.toList()) {
                if (isLogicalSlot(slot.resolve("state"))) {
                    Folders.deleteIn(data(), "pg_replslot", slot::endsWith);
                }
            }
        }
    }

    /** Only a logical slot has a database. */
    private static boolean isLogicalSlot(Path state) throws IOException {
        int bytes = SLOT_DATABASE_OFFSET + Integer.BYTES;
        return Files.isRegularFile(state)
                && Files.size(state) >= bytes
                && head(state, bytes).getInt(SLOT_DATABASE_OFFSET) != 0;
    }

    /** Writes a text file in the data folder atomically. */
    void write(String name, String text) throws IOException {
        Path fresh = folder.resolve(name + ".new");
        Files.deleteIfExists(fresh);
        Files.writeString(fresh, text);
        user.give(fresh);
        Files.move(fresh, data().resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Replaces a file that PostgreSQL can read, and that neither backups nor pg_rewind copy. It is not durable. */
    public void writeTransient(String name, String text) throws IOException {
        Path fresh = folder.resolve(name + ".new");
        Files.deleteIfExists(fresh);
        try {
            Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(fresh, text);
            user.give(fresh);
            Folders.moveInto(fresh, data(), TRANSIENT, name);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /** Deletes a file in the folder of {@link #writeTransient}, and returns whether it existed. */
    public boolean deleteTransient(String name) throws IOException {
        boolean exists = Files.exists(data().resolve(TRANSIENT).resolve(name), LinkOption.NOFOLLOW_LINKS);
        if (exists) {
            Folders.deleteIn(data(), TRANSIENT, name::equals);
        }
        return exists;
    }

    /** Deletes the files with these names in the folder of {@link #writeTransient}, if that exists. */
    public void deleteTransient(Predicate<String> names) throws IOException {
        if (Files.isDirectory(data().resolve(TRANSIENT), LinkOption.NOFOLLOW_LINKS)) {
            Folders.deleteIn(data(), TRANSIENT, names);
        }
    }

    void delete(String name) throws IOException {
        Files.deleteIfExists(data().resolve(name));
    }

    /** Writes new data durably beside the current ones, which stay as they are. If the filling fails, its files are deleted. */
    public void stage(Filling filling) throws IOException {
        try {
            stageBaseBackup(filling);
        } catch (IOException e) {
            Folders.delete(incoming());
            throw e;
        }
        try (Stream<Path> paths = Files.walk(incoming())) {
            for (Path path : paths.toList()) {
                DurableFile.force(path);
            }
        }
    }

    /** Like {@link #stage}, but does not wait for the disk. PostgreSQL forces all files before it recovers a base backup. */
    public void stageBaseBackup(Filling filling) throws IOException {
        Folders.delete(incoming());
        Folders.createPrivate(incoming());
        filling.fill(incoming());
    }

    /** Puts the staged data in place, and keeps the former ones until {@link #deleteReplaced}. PostgreSQL must not run. */
    public void replaceByStaged() throws IOException {
        setAside();
        Files.move(incoming(), data(), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.force(folder);
    }

    /** Data that PostgreSQL has not started on since their snapshot or rewind tell less than those that they have replaced. */
    synchronized void setAside() throws IOException {
        if (hasReplaced() && Files.exists(data().resolve("backup_label"), LinkOption.NOFOLLOW_LINKS)) {
            Folders.delete(data());
        } else if (Files.exists(data(), LinkOption.NOFOLLOW_LINKS)) {
            deleteReplaced();
            Files.move(data(), replaced(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Deletes the current, the staged and the replaced data. PostgreSQL must not run. */
    public void deleteAll() throws IOException {
        Folders.delete(incoming());
        Folders.delete(data());
        deleteReplaced();
    }

    /** Whether replaced data are still on disk. */
    public boolean hasReplaced() {
        return Files.exists(replaced());
    }

    /** The size of the replaced data, which must exist. Only the first call for them reads the disk. */
    public synchronized long replacedBytes() throws IOException {
        if (replacedBytes < 0) {
            try (Stream<Path> all = Files.find(replaced(), Integer.MAX_VALUE, (_, found) -> found.isRegularFile())) {
                replacedBytes = all.mapToLong(file -> file.toFile().length()).sum();
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        return replacedBytes;
    }

    /** Deletes the replaced data, if there are any. */
    public synchronized void deleteReplaced() throws IOException {
        replacedBytes = -1;
        Folders.delete(replaced());
    }
}
