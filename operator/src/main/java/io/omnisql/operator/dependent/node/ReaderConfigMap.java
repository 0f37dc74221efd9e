package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.desired.SettingsText;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The ConfigMap with the read replicas' settings: those of the members without the bootstrap settings, and the addresses of members to
 * join through.
 */
public final class ReaderConfigMap {
    private static final String READ_LEVEL = "omnisql.sql.default-read-level";
    /** Setting with the addresses of the members. */
    public static final String MEMBERS = "omnisql.reader.members";

    private ReaderConfigMap() {}

    /** The wanted ConfigMap; empty if the cluster needs none. */
    public static Optional<ConfigMap> desired(DesiredState desired) {
        if (desired.readers() == null) {
            return Optional.empty();
        }
        var names = desired.names();
        var all = new TreeMap<>(settings(desired));
        all.put(MEMBERS, NodeConfigMap.addresses(names, desired.spec().replicas()));
        var files = new TreeMap<>(Map.of(NodeConfigMap.FILE, SettingsText.of(all)));
        HbaEntry.of(desired).ifPresent(rules -> files.put(rules.name(), rules.text()));
        return Optional.of(new ConfigMapBuilder()
                .withMetadata(desired.owned(names.settings(Role.READER), Role.READER))
                .withData(files)
                .build());
    }

    private static Map<String, String> settings(DesiredState desired) {
        var settings = new TreeMap<>(NodeConfigMap.settings(desired, Role.READER));
        settings.put(READ_LEVEL, desired.spec().readers().readLevel().name());
        return settings;
    }

    /**
     * Digest of the settings; pods must be recreated when it changes. The member addresses are excluded: a running read replica learns
     * the membership from the log.
     */
    static String digest(DesiredState desired) {
        return SettingsText.digest(
                desired.parameters().needingRestart(desired.versions().forDigest(settings(desired))));
    }
}
