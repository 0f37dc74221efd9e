package io.omnisql.node.restore;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.node.backup.BackupSettings;
import io.omnisql.node.backup.StoreConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** The settings of a restore. */
record RestoreSettings(StoreConfig store, Optional<String> archive, Optional<String> backup, RestoreTarget target) {
    static final String KEY = "omnisql.restore";

    private static final Logger LOG = Logger.getLogger(RestoreSettings.class);
    private static final Optional<String> LATEST = Optional.of("latest");
    private static final int NAME_BYTES_MAX = 63;

    /** PostgreSQL counts the delay in milliseconds, with 31 bits. */
    private static final Duration DELAY_MAX = Duration.ofDays(24);

    /** Empty without a location. Throws {@link IllegalArgumentException} with the key's name if a setting is invalid. */
    static Optional<RestoreSettings> of(RestoreConfig config) {
        RestoreTarget target = target(config);
        checkStandby(config, target);
        if (target instanceof RestoreTarget.Index && config.archive().equals(LATEST)) {
            throw new IllegalArgumentException(
                    KEY
                            + ".archive: each archive has log indexes of its own, so target-index needs an id instead of latest");
        }
        if (config.location().isPresent()) {
            return Optional.of(new RestoreSettings(config, config.archive(), config.backup(), target));
        }
        if (!(target instanceof RestoreTarget.End)
                || config.standby()
                || config.archive().isPresent()
                || config.backup().isPresent()) {
            throw new IllegalArgumentException(KEY + ".location: a restore needs it");
        }
        return Optional.empty();
    }

    private static void checkStandby(RestoreConfig config, RestoreTarget target) {
        if (config.standby() && !(target instanceof RestoreTarget.End)) {
            throw new IllegalArgumentException(
                    KEY + ".standby: a standby cluster follows the whole archive, so set no target");
        }
        if (config.delay().isPresent() && !config.standby()) {
            throw new IllegalArgumentException(KEY + ".delay: it needs " + KEY + ".standby");
        }
        if (config.delay()
                .filter(delay -> delay.isNegative() || delay.compareTo(DELAY_MAX) > 0)
                .isPresent()) {
            throw new IllegalArgumentException(
                    KEY + ".delay: it must be between 0 and " + DELAY_MAX.toDays() + " days");
        }
    }

    private static RestoreTarget target(RestoreConfig config) {
        List<RestoreTarget> targets = new ArrayList<>();
        config.targetTime().ifPresent(text -> targets.add(time(text)));
        config.targetIndex().ifPresent(index -> targets.add(index(index)));
        config.targetName().ifPresent(name -> targets.add(name(name)));
        if (targets.size() > 1) {
            throw new IllegalArgumentException(
                    KEY + ".target-time, " + KEY + ".target-index, " + KEY + ".target-name: set only one of them");
        }
        return targets.isEmpty() ? new RestoreTarget.End() : targets.getFirst();
    }

    private static RestoreTarget time(String text) {
        try {
            return new RestoreTarget.Time(TimeText.parse(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(KEY + ".target-time: " + e.getMessage(), e);
        }
    }

    private static RestoreTarget index(long index) {
        if (index <= 0) {
            throw new IllegalArgumentException(KEY + ".target-index: " + index + " is not positive");
        }
        return new RestoreTarget.Index(index);
    }

    private static RestoreTarget name(String name) {
        if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    KEY + ".target-name: a name is one line of at most " + NAME_BYTES_MAX + " bytes");
        }
        return new RestoreTarget.Name(name);
    }

    /** The store is checked only now, because a node that joins the cluster later may lack its credentials. */
    ObjectStore openStore() throws IOException {
        return ObjectStore.open(BackupSettings.store(store, KEY));
    }

    /** Opens the only archive that matches. An unrequested choice among several could restore the data of another cluster. */
    Archive openArchive(ObjectStore objects) throws IOException {
        String location = store.location().orElseThrow();
        List<ArchiveInfo> all = Archive.list(objects);
        List<ArchiveInfo> matching = all.stream()
                .filter(info -> info.id().startsWith(archive.orElse("")))
                .toList();
        if (all.isEmpty()) {
            throw new IOException(location + " has no archive");
        }
        if (archive.equals(LATEST)) {
            return latest(objects, keys(), backup, target);
        }
        if (matching.size() != 1) {
            throw new IOException("set " + KEY + ".archive to one of the archives in " + location + ": "
                    + all.stream()
                            .map(info -> info.id() + " (created " + info.createdAt() + ")")
                            .collect(Collectors.joining(", ")));
        }
        return Archive.open(objects, matching.getFirst().id(), keys());
    }

    /** Throws if the settings name another archive than the one that a standby cluster has begun to follow. */
    void checkChoiceOf(String followed) throws IOException {
        if (!archive.equals(LATEST) && !followed.startsWith(archive.orElse(""))) {
            throw new IOException(KEY + ".archive: this standby cluster follows " + followed
                    + ". Another archive needs an empty data folder");
        }
    }

    /** Whether the archive is in an object store, and not in a folder. */
    boolean isRemote() {
        return store.location().orElseThrow().contains("://");
    }

    Keys keys() {
        return Keys.of(List.of(), store.ageIdentityFile());
    }

    /** The newest archive that has a base backup for this restore. Missing WAL is no reason to take an older one. */
    static Archive latest(ObjectStore objects, Keys keys, Optional<String> backup, RestoreTarget target)
            throws IOException {
        for (ArchiveInfo info : Archive.list(objects).reversed()) {
            Archive candidate = Archive.open(objects, info.id(), keys);
            Catalog catalog = candidate.catalog();
            if (Planner.candidates(catalog, backup).stream().anyMatch(base -> leadsTo(base, target, catalog))) {
                return candidate;
            }
            if (target instanceof RestoreTarget.Time(Instant time)
                    && !catalog.backups().isEmpty()
                    && (info.createdAt() == null || !info.createdAt().isAfter(time))) {
                throw new IOException("the archive " + info.id() + " existed at " + time
                        + " but has no base backup for this restore, and an older archive may have another history."
                        + " Choose a later time, or set " + KEY + ".archive to an id");
            }
            LOG.warnf("The restore skips an archive without a base backup for its target: archive=%s", info.id());
        }
        throw new IOException("no archive has a complete base backup for this target");
    }

    private static boolean leadsTo(BaseBackup base, RestoreTarget target, Catalog catalog) {
        return switch (target) {
            case RestoreTarget.Time(Instant time) -> !base.finishedAt().isAfter(time);
            case RestoreTarget.Name(String name) ->
                catalog.restorePoints().stream().anyMatch(point -> point.name().equals(name));
            case RestoreTarget.End _, RestoreTarget.Index _ -> true;
        };
    }
}
