package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The folder of one cluster in a store. Thread-safe. */
public final class Archive {
    /** The names that backups and restore points may have; they are safe as parts of keys. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private static final String INFO = "archive.json";
    private static final String BACKUP = "backup.json";
    private static final String VERIFICATION = "verification.json";

    private final ObjectStore store;
    private final ArchiveInfo info;
    private final String root;
    private final Encoding encoding;
    private final WalArchive wal;

    private Archive(ObjectStore store, String id, ArchiveInfo info, Keys keys) {
        this.store = store;
        this.info = info;
        this.root = id + "/";
        this.encoding = new Encoding(keys);
        this.wal = new WalArchive(store, root, encoding);
    }

    /** The archives in a store, of any version, the oldest first. The id of each is the name of its folder. */
    public static List<ArchiveInfo> list(ObjectStore store) throws IOException {
        List<ArchiveInfo> found = new ArrayList<>();
        for (String id : store.folders("")) {
            if (NAME.matcher(id).matches()) {
                info(store, id).ifPresent(found::add);
            }
        }
        found.sort(Comparator.comparing(ArchiveInfo::createdAt, Comparator.nullsFirst(Comparator.naturalOrder())));
        return found;
    }

    private static Optional<ArchiveInfo> info(ObjectStore store, String id) throws IOException {
        return ArchiveJson.read(store, checked(id) + "/" + INFO, ArchiveInfo.class)
                .map(read -> new ArchiveInfo(
                        read.version(),
                        id,
                        read.clusterName(),
                        read.systemId(),
                        read.postgresVersion(),
                        read.createdAt()));
    }

    /** Opens an archive. Throws {@link IncompatibleArchive} if it does not exist or has another version. */
    public static Archive open(ObjectStore store, String id, Keys keys) throws IOException {
        ArchiveInfo info =
                info(store, id).orElseThrow(() -> new IncompatibleArchive("The store has no " + id + "/" + INFO));
        if (info.version() != ArchiveInfo.VERSION) {
            throw new IncompatibleArchive(
                    "The archive " + id + " has version " + info.version() + ", but this release knows only version "
                            + ArchiveInfo.VERSION + "; use the release that wrote it");
        }
        return new Archive(store, id, info, keys);
    }

    /** Opens the archive for writing, and creates it if necessary. Throws {@link IncompatibleArchive} if it is another PostgreSQL's. */
    public static Archive create(ObjectStore store, ArchiveInfo wanted, Keys keys) throws IOException {
        if (info(store, wanted.id()).isEmpty()) {
            store.put(wanted.id() + "/" + INFO, ArchiveJson.write(wanted));
        }
        Archive archive = open(store, wanted.id(), keys);
        if (!wanted.systemId().equals(archive.info.systemId())) {
            throw new IncompatibleArchive(
                    "The archive " + wanted.id() + " belongs to another PostgreSQL; choose another location");
        }
        return archive;
    }

    private static String checked(String name) throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IOException("Not a name in an archive: " + name);
        }
        return name;
    }

    /** The content of {@code archive.json}. */
    public ArchiveInfo info() {
        return info;
    }

    /** The archived WAL. */
    public WalArchive wal() {
        return wal;
    }

    /** Lists the archive. It needs no key, and one request for each 4 GiB of WAL and about two for each backup. */
    public Catalog catalog() throws IOException {
        List<BaseBackup> backups = new ArrayList<>();
        Map<String, Verification> verifications = new HashMap<>();
        List<String> incomplete = new ArrayList<>();
        for (String id : store.folders(root + "base/").stream()
                .filter(NAME.asMatchPredicate())
                .toList()) {
            Optional<BaseBackup> backup = undamaged(folderOf(id) + BACKUP, BaseBackup.class)
                    .filter(read -> id.equals(read.id()) && isComplete(read));
            backup.ifPresentOrElse(backups::add, () -> incomplete.add(id));
            undamaged(folderOf(id) + VERIFICATION, Verification.class).ifPresent(last -> verifications.put(id, last));
        }
        backups.sort(Comparator.comparing(BaseBackup::endLsn).thenComparing(BaseBackup::finishedAt));
        List<RestorePoint> points = new ArrayList<>();
        for (String name : store.list(root + "restore-points/")) {
            undamaged(root + "restore-points/" + name, RestorePoint.class).ifPresent(points::add);
        }
        points.sort(Comparator.comparing(RestorePoint::lsn));
        return new Catalog(backups, verifications, wal.ranges(), points, incomplete);
    }

    private static boolean isComplete(BaseBackup read) {
        return Stream.of(read.startedAt(), read.finishedAt(), read.startLsn(), read.endLsn())
                .allMatch(Objects::nonNull);
    }

    /** One damaged description must not hide the other backups. */
    private <T> Optional<T> undamaged(String key, Class<T> type) throws IOException {
        try {
            return ArchiveJson.read(store, key, type);
        } catch (DamagedObject _) {
            return Optional.empty();
        }
    }

    private String folderOf(String backupId) throws IOException {
        return root + "base/" + checked(backupId) + "/";
    }

    /** The tar archive of a backup. A read throws {@link DamagedObject} before it would return a wrong byte. */
    public InputStream readBase(BaseBackup backup) throws IOException {
        return read(backup, BackupWriter.TAR);
    }

    /** PostgreSQL's manifest of a backup. A read throws {@link DamagedObject} before it would return a wrong byte. */
    public InputStream readManifest(BaseBackup backup) throws IOException {
        return read(backup, BackupWriter.MANIFEST);
    }

    private InputStream read(BaseBackup backup, String file) throws IOException {
        String folder = folderOf(backup.id());
        String stream = file + Encoding.suffix(backup.encrypted());
        String listKey = folder + Piece.LIST;
        byte[] list = store.get(listKey).orElseThrow(() -> new DamagedObject(listKey, "is missing"));
        List<Piece> pieces = Piece.decode(listKey, list).stream()
                .filter(piece -> piece.name().startsWith(stream))
                .toList();
        if (pieces.isEmpty()) {
            throw new DamagedObject(listKey, "does not list " + stream);
        }
        var reader = new PieceReader(store, folder, pieces);
        try {
            return Encoding.decompressing(encoding.decrypting(folder + stream, reader));
        } catch (IOException e) {
            reader.close();
            throw e;
        }
    }

    /** Begins to store the files of a base backup. */
    public BackupWriter writeBackup(String id) throws IOException {
        return new BackupWriter(store, folderOf(id), encoding);
    }

    /** Makes a backup count. Its files and its WAL must be stored. */
    public void commit(BaseBackup backup) throws IOException {
        String folder = folderOf(backup.id());
        if (store.storedAt(folder + Piece.LIST).isEmpty()) {
            throw new DamagedObject(folder + Piece.LIST, "is missing; all nodes must use the same store");
        }
        store.put(folder + BACKUP, ArchiveJson.write(backup));
    }

    /** Deletes a backup, complete or not. It ceases to count before its files go. */
    public void deleteBackup(String id) throws IOException {
        String folder = folderOf(id);
        store.delete(folder + BACKUP);
        for (String name : store.list(folder)) {
            store.delete(folder + name);
        }
        store.delete(folder);
    }

    /** Records the result of a trial restore. */
    public void putVerification(String backupId, Verification result) throws IOException {
        store.put(folderOf(backupId) + VERIFICATION, ArchiveJson.write(result));
    }

    /** The restore point of this name; empty if there is none. */
    public Optional<RestorePoint> restorePoint(String name) throws IOException {
        return ArchiveJson.read(store, keyOfPoint(name), RestorePoint.class);
    }

    /** Records a restore point whose WAL is stored. */
    public void putRestorePoint(RestorePoint point) throws IOException {
        store.put(keyOfPoint(point.name()), ArchiveJson.write(point));
    }

    private String keyOfPoint(String name) throws IOException {
        return root + "restore-points/" + checked(name) + ".json";
    }

    /** Deletes what the plan names. Backups go before their WAL, so an interruption leaves no backup that cannot be restored. */
    public void expire(Expiry plan) throws IOException {
        for (String id : plan.backups()) {
            deleteBackup(id);
        }
        for (String name : plan.restorePoints()) {
            store.delete(keyOfPoint(name));
        }
        wal.prune(plan.firstSegment());
        store.deleteLeftovers();
    }
}
