package io.omnisql.backup.archive;

import io.omnisql.backup.store.ObjectStore;
import io.omnisql.backup.store.StoreException;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    /** A later archive in this store that a cluster of the same name has begun with the same data, as after a restore. */
    public Optional<ArchiveInfo> successor() throws IOException {
        return list(store).stream()
                .dropWhile(other -> !other.id().equals(info.id()))
                .skip(1)
                .filter(other -> info.clusterName().equals(other.clusterName())
                        && info.systemId().equals(other.systemId()))
                .findFirst();
    }

    /** The archived WAL. */
    public WalArchive wal() {
        return wal;
    }

    /** Lists the archive. It needs no key, and one request for each 4 GiB of WAL and about three for each backup. */
    public Catalog catalog() throws IOException {
        return catalog(ClusterTime.agreed(Instant.now()));
    }

    /** Lists the archive for the cluster that writes it. The time tells which verification of a backup is the last. */
    public Catalog catalog(ClusterTime time) throws IOException {
        List<BaseBackup> backups = new ArrayList<>();
        Map<String, Verification> verifications = new HashMap<>();
        List<String> incomplete = new ArrayList<>();
        for (String id : store.folders(root + "base/").stream()
                .filter(NAME.asMatchPredicate())
                .toList()) {
            Optional<BaseBackup> backup = undamaged(folderOf(id) + BACKUP, BaseBackup.class)
                    .filter(read -> id.equals(read.id()) && isComplete(read));
            backup.ifPresentOrElse(backups::add, () -> incomplete.add(id));
            lastVerification(id, time).ifPresent(last -> verifications.put(id, last));
        }
        backups.sort(Comparator.comparing(BaseBackup::endLsn).thenComparing(BaseBackup::finishedAt));
        List<RestorePoint> points = new ArrayList<>();
        for (String name : store.list(root + "restore-points/")) {
            undamaged(root + "restore-points/" + name, RestorePoint.class).ifPresent(points::add);
        }
        points.sort(Comparator.comparing(RestorePoint::lsn));
        return new Catalog(backups, verifications, wal.ranges(), points, incomplete);
    }

    private Optional<Verification> lastVerification(String backupId, ClusterTime time) throws IOException {
        String folder = folderOf(backupId);
        Optional<Verification> first = undamaged(folder + VERIFICATION, Verification.class);
        List<String> later = store.list(verificationsOf(backupId));
        if (later.isEmpty()) {
            return first;
        }
        String future = ArchiveJson.nameAt(time.now().plus(ClusterTime.TOLERANCE));
        String last = later.reversed().stream()
                .filter(name -> name.compareTo(future) <= 0)
                .findFirst()
                .orElse(later.getLast());
        return Stream.concat(first.stream(), undamaged(verificationsOf(backupId) + last, Verification.class).stream())
                .min(Verification.byAge(time));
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

    /** Has the results after the first, because a locked bucket replaces nothing. Older releases cannot delete a backup with a subfolder. */
    private String verificationsOf(String backupId) throws IOException {
        return root + "verifications/" + checked(backupId) + "/";
    }

    /** The tar archive of a backup. A read throws {@link DamagedObject} before it would return a wrong byte. */
    public InputStream readBase(BaseBackup backup) throws IOException {
        return readBase(backup, Optional.empty());
    }

    /** Like {@link #readBase(BaseBackup)}. It keeps what it downloads in the existing folder {@code copies}, and downloads nothing that is there. */
    public InputStream readBase(BaseBackup backup, Optional<Path> copies) throws IOException {
        return read(backup, BackupWriter.TAR, copies);
    }

    /** PostgreSQL's manifest of a backup. A read throws {@link DamagedObject} before it would return a wrong byte. */
    public InputStream readManifest(BaseBackup backup) throws IOException {
        return read(backup, BackupWriter.MANIFEST, Optional.empty());
    }

    private InputStream read(BaseBackup backup, String file, Optional<Path> copies) throws IOException {
        String folder = folderOf(backup.id());
        String stream = file + Encoding.suffix(backup.encrypted());
        String listKey = folder + Piece.LIST;
        byte[] list = store.get(listKey).orElseThrow(() -> new DamagedObject(listKey, "is missing"));
        List<Piece> pieces = Piece.decode(listKey, list).stream()
                .filter(piece -> piece.belongsTo(stream))
                .toList();
        if (pieces.isEmpty()) {
            throw new DamagedObject(listKey, "does not list " + stream);
        }
        var reader = new PieceReader(store, folder, pieces, copies);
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

    /** Protects a backup and the WAL after it from the retention, until the lease is closed. */
    public Lease lease(BaseBackup backup) {
        return new Lease(store, root, backup.id());
    }

    /** The ids of the backups that have a lease. */
    public Set<String> leased(ClusterTime time) throws IOException {
        return Lease.list(store, root).stream()
                .filter(lease -> !lease.hasEnded(time))
                .map(Lease.Stored::backupId)
                .collect(Collectors.toSet());
    }

    /** Records the result of a trial restore. */
    public void putVerification(String backupId, Verification result) throws IOException {
        String folder = folderOf(backupId);
        boolean isFirst = store.storedAt(folder + VERIFICATION).isEmpty();
        store.put(
                isFirst ? folder + VERIFICATION : verificationsOf(backupId) + ArchiveJson.nameAt(result.at()),
                ArchiveJson.write(result));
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

    /**
     * Deletes what the plan names. Backups cease to count before their files and their WAL go, so an interruption leaves no backup that
     * cannot be restored. After that, a failure keeps nothing else from going. What a lock still protects stays until a later call.
     */
    public void expire(Expiry plan, ClusterTime time) throws IOException {
        var deletions = new Deletions(store);
        List<IOException> failures = new ArrayList<>();
        List<String> withdrawn = new ArrayList<>();
        for (String id : plan.backups()) {
            attempt(failures, () -> {
                store.delete(folderOf(id) + BACKUP);
                withdrawn.add(id);
            });
        }
        boolean isWalUnneeded = failures.isEmpty();
        attempt(failures, () -> wal.prune(segment -> isWalUnneeded && plan.covers(segment), time));
        for (String id : withdrawn) {
            attempt(failures, () -> deleteFiles(deletions, id));
        }
        for (String name : isWalUnneeded ? plan.restorePoints() : List.<String>of()) {
            attempt(failures, () -> deletions.tryDelete(List.of(keyOfPoint(name))));
        }
        attempt(
                failures,
                () -> deletions.tryDelete(Lease.list(store, root).stream()
                        .filter(lease -> lease.hasEnded(time))
                        .map(Lease.Stored::key)
                        .toList()));
        attempt(failures, () -> store.deleteLeftovers(time.reached()));
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private void deleteFiles(Deletions deletions, String backupId) throws IOException {
        String folder = folderOf(backupId);
        boolean _ = deletions.tryDeletePieces(folder + BackupWriter.TAR + Encoding.suffix(false))
                && deletions.tryDeletePieces(folder + BackupWriter.TAR + Encoding.suffix(true))
                && deletions.tryDeleteFolder(verificationsOf(backupId))
                && deletions.tryDeleteFolder(folder);
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    private static void attempt(List<IOException> failures, Step step) throws IOException {
        try {
            step.run();
        } catch (StoreException e) {
            failures.add(e);
        }
    }
}
