package io.omnisql.operator.dependent.desired;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.PostgresStatus;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The major versions of PostgreSQL in the pods. They differ before an upgrade, and until the end of its rollback.
 *
 * @param ofData the version that the nodes run
 * @param ofImage the newest version in the image
 * @param image takes the place of the spec's image, unless it is null
 */
public record PodVersions(int ofData, int ofImage, @Nullable String image) {
    /** Those of the spec, for a new cluster. */
    public static PodVersions of(OmniSqlCluster cluster) {
        return of(cluster, cluster.getSpec().postgresql().majorVersion().major(), null);
    }

    /** Those of a cluster whose data have this version. */
    public static PodVersions of(OmniSqlCluster cluster, int ofData, PostgresStatus.@Nullable Upgrade upgrade) {
        return upgrade == null
                ? new PodVersions(
                        ofData, cluster.getSpec().postgresql().majorVersion().major(), null)
                : new PodVersions(ofData, upgrade.to(), upgrade.image());
    }

    /** The settings for the major version of the data. */
    public Map<String, String> settings() {
        return setting(ofData);
    }

    /** The settings as they will be after an upgrade. Running nodes change their version themselves, so its end must restart no pod. */
    public Map<String, String> forDigest(Map<String, String> settings) {
        var later = new TreeMap<>(settings);
        later.remove(PostgresVersion.KEY);
        later.putAll(setting(ofImage));
        return later;
    }

    /** Nodes of earlier releases do not know the key. */
    private static Map<String, String> setting(int version) {
        return version == PostgresVersion.DEFAULT.major()
                ? Map.of()
                : Map.of(PostgresVersion.KEY, Integer.toString(version));
    }
}
