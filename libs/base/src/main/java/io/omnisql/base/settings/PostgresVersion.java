package io.omnisql.base.settings;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The supported major versions of PostgreSQL. All nodes of a cluster run the same one. */
public enum PostgresVersion {
    V17(17),
    V18(18),
    V19(19);

    /** The node's setting that chooses the version. */
    public static final String KEY = "omnisql.postgres.version";

    /** The version of a cluster that names none, and of the embedded binaries. Existing clusters rely on it, so it never changes. */
    public static final PostgresVersion DEFAULT = V17;

    /** The objection to a version that {@link #supportsSharding} denies. */
    public static final String SHARDING_NEEDS = "a sharded database needs PostgreSQL 17 or 18";

    private final int major;

    PostgresVersion(int major) {
        this.major = major;
    }

    /** The version with this number, such as "18"; empty if it is not supported. */
    public static Optional<PostgresVersion> find(String major) {
        return Stream.of(values()).filter(each -> each.toString().equals(major)).findFirst();
    }

    /** Reads the node's setting. Throws {@link SettingException} unless it is a supported version. */
    public static PostgresVersion parse(String major) {
        return find(major).orElseThrow(() -> new SettingException(KEY, "'" + major + "' is not one of " + choices()));
    }

    /** All numbers, for messages. */
    public static String choices() {
        return Stream.of(values()).map(PostgresVersion::toString).collect(Collectors.joining(", "));
    }

    /** The number, such as 18. */
    public int major() {
        return major;
    }

    /** Whether routers and their groups can run it. */
    public boolean supportsSharding() {
        return this != V19;
    }

    @Override
    public String toString() {
        return Integer.toString(major);
    }
}
