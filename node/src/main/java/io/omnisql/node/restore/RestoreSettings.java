package io.omnisql.node.restore;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.store.ObjectStore;
import io.omnisql.node.backup.BackupSettings;
import io.omnisql.node.backup.StoreConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The settings of a restore. */
record RestoreSettings(StoreConfig store, Optional<String> archive, Optional<String> backup, Target target) {
    static final String KEY = "omnisql.restore";

    private static final int NAME_BYTES_MAX = 63;

    /** Empty without a location. Throws {@link IllegalArgumentException} with the key's name if a setting is invalid. */
    static Optional<RestoreSettings> of(RestoreConfig config) {
        Target target = target(config);
        if (config.location().isPresent()) {
            return Optional.of(new RestoreSettings(config, config.archive(), config.backup(), target));
        }
        if (!(target instanceof Target.End)
                || config.archive().isPresent()
                || config.backup().isPresent()) {
            throw new IllegalArgumentException(KEY + ".location: a restore needs it");
        }
        return Optional.empty();
    }

    private static Target target(RestoreConfig config) {
        List<Target> targets = new ArrayList<>();
        config.targetTime().ifPresent(text -> targets.add(time(text)));
        config.targetIndex().ifPresent(index -> targets.add(index(index)));
        config.targetName().ifPresent(name -> targets.add(name(name)));
        if (targets.size() > 1) {
            throw new IllegalArgumentException(
                    KEY + ".target-time, " + KEY + ".target-index, " + KEY + ".target-name: set only one of them");
        }
        return targets.isEmpty() ? new Target.End() : targets.getFirst();
    }

    private static Target time(String text) {
        try {
            return Target.Time.parse(text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    KEY + ".target-time: '" + text + "' is not a time with an offset, such as 2030-01-31T12:00:00Z", e);
        }
    }

    private static Target index(long index) {
        if (index <= 0) {
            throw new IllegalArgumentException(KEY + ".target-index: " + index + " is not positive");
        }
        return new Target.Index(index);
    }

    private static Target name(String name) {
        if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    KEY + ".target-name: a name is one line of at most " + NAME_BYTES_MAX + " bytes");
        }
        return new Target.Name(name);
    }

    /** The store is checked only now, because a node that joins the cluster later may lack its credentials. */
    ObjectStore openStore() throws IOException {
        return ObjectStore.open(BackupSettings.store(store, KEY));
    }

    /** Opens the only archive that matches. A choice among several could restore the data of another cluster. */
    Archive openArchive(ObjectStore objects) throws IOException {
        String location = store.location().orElseThrow();
        List<ArchiveInfo> all = Archive.list(objects);
        List<ArchiveInfo> matching = all.stream()
                .filter(info -> info.id().startsWith(archive.orElse("")))
                .toList();
        if (all.isEmpty()) {
            throw new IOException(location + " has no archive");
        }
        if (matching.size() != 1) {
            throw new IOException("set " + KEY + ".archive to one of the archives in " + location + ": "
                    + all.stream()
                            .map(info -> info.id() + " (created " + info.createdAt() + ")")
                            .collect(Collectors.joining(", ")));
        }
        return Archive.open(objects, matching.getFirst().id(), Keys.of(List.of(), store.ageIdentityFile()));
    }
}
