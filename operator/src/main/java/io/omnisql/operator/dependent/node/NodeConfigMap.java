package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.AcceptedParameters;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.desired.SettingsText;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The ConfigMap with the members' settings. It does not contain the membership: the replicated log defines it, and a second source
 * could cause a split brain.
 */
public final class NodeConfigMap {
    /** Name of the settings file. */
    public static final String FILE = "node.properties";

    /** Setting with the first members. */
    public static final String MEMBERS = "omnisql.bootstrap.members";
    /** Setting with the nonce of the bootstrap. */
    public static final String NONCE = "omnisql.bootstrap.nonce";

    private static final int TICK_MILLIS = 50;

    private NodeConfigMap() {}

    /** The wanted ConfigMap. */
    public static ConfigMap desired(DesiredState desired) {
        var all = settings(desired, Role.MEMBER);
        if (!desired.initialized()) {
            all.putAll(bootstrap(desired));
        }
        var files = new TreeMap<>(Map.of(FILE, SettingsText.of(all)));
        HbaEntry.of(desired).ifPresent(rules -> files.put(rules.name(), rules.text()));
        Integer fenced = desired.spec().fencedOrdinal();
        if (fenced != null) {
            files.put(FenceContainer.KEY, desired.names().pod(fenced));
        }
        return new ConfigMapBuilder()
                .withNewMetadataLike(desired.owned(desired.names().settings()))
                .addToAnnotations(
                        AcceptedParameters.ANNOTATION, desired.parameters().annotation())
                .endMetadata()
                .withData(files)
                .build();
    }

    /** The settings of a node with this role, without those of the bootstrap. */
    public static Map<String, String> settings(DesiredState desired, Role role) {
        var spec = desired.spec();
        var settings = new TreeMap<>(connectionSettings(desired));
        settings.put("omnisql.bootstrap.role", spec.postgresql().owner());
        settings.put(
                "omnisql.timing.election-timeout-ticks",
                Integer.toString(spec.consensus().electionTimeoutMs() / TICK_MILLIS));
        settings.putAll(desired.versions().settings());
        var readers = desired.readers();
        String volume = role == Role.READER && readers != null ? readers.claimSize() : desired.claimSize();
        var parameters = new TreeMap<>(
                SizedParameters.of(desired.resources(role).postgres().memory(), volume));
        parameters.putAll(desired.parameters().values());
        parameters.forEach((name, value) -> settings.put(ParameterCatalog.KEY_PREFIX + name, value));
        return settings;
    }

    /** The settings that nodes and gateways share: read level, logins and encryption. */
    public static Map<String, String> connectionSettings(DesiredState desired) {
        var spec = desired.spec();
        var settings = new TreeMap<String, String>();
        settings.put(
                "omnisql.sql.default-read-level",
                spec.consensus().defaultReadLevel().name());
        HbaEntry.of(desired).ifPresent(rules -> settings.put("omnisql.sql.hba-file", rules.path()));
        if (desired.encrypted()) {
            settings.putAll(NodeTls.settings(spec.tls()));
        }
        return settings;
    }

    /**
     * All initial members must have the same nonce. It contains their number, so that two member lists of different lengths cannot both
     * succeed.
     */
    private static Map<String, String> bootstrap(DesiredState desired) {
        var names = desired.names();
        return Map.of(
                MEMBERS,
                addresses(names, desired.initialMembers()),
                NONCE,
                nonce(desired.cluster(), desired.initialMembers()));
    }

    private static String nonce(OmniSqlCluster cluster, int initialMembers) {
        return cluster.getMetadata().getUid() + "/" + initialMembers;
    }

    /** The uid that nodes derive from the nonce of this resource. A cluster with another uid was on the volumes before. */
    public static String bootstrappedUid(OmniSqlCluster cluster, int initialMembers) {
        String name = "omnisql:" + nonce(cluster, initialMembers);
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** The peer addresses of the first members, separated by commas. */
    public static String addresses(Names names, int members) {
        return IntStream.range(0, members)
                .mapToObj(ordinal -> names.peerAddress(names.pod(ordinal)))
                .collect(Collectors.joining(","));
    }

    /**
     * Digest of the settings; pods must be recreated when it changes. The bootstrap settings are excluded: their removal needs no
     * restart.
     */
    static String digest(DesiredState desired) {
        return SettingsText.digest(
                desired.parameters().needingRestart(desired.versions().forDigest(settings(desired, Role.MEMBER))));
    }
}
