package io.omnisql.operator.dependent.sharding;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.SettingsText;
import io.omnisql.operator.dependent.node.HbaEntry;
import io.omnisql.operator.dependent.node.NodeTls;
import io.omnisql.operator.dependent.node.RouterSecretMount;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ConfigMap with the routers' settings. It also has the authorities of the groups, so a router gets them with the addresses. */
public final class RouterConfigMap {
    /** Directory where it is mounted. */
    static final String FOLDER = "/etc/omnisql";

    /** Name of the settings file. */
    public static final String FILE = "router.properties";

    /** The routers' data folder. */
    static final String DATA = "/var/lib/omnisql/data";

    private static final String AUTHORITIES = "groups-ca.crt";
    private static final String PREFIX = "omnisql.router.";
    private static final String ANY_ADDRESS = "0.0.0.0";

    /** Setting that turns automatic rebalancing on. */
    public static final String AUTOMATIC = PREFIX + "rebalance.automatic";
    /** Prefix of the settings of each group. */
    public static final String GROUPS = PREFIX + "groups.";
    /** Setting with the groups that are retired. */
    public static final String RETIRED_GROUPS = PREFIX + "retired-groups";

    private RouterConfigMap() {}

    static ConfigMap desired(DesiredRouters desired) {
        var groups = desired.groups();
        var settings = readAtStart(desired);
        settings.put(AUTOMATIC, Boolean.toString(desired.spec().rebalance().automatic()));
        groups.offered()
                .forEach(number ->
                        settings.put(GROUPS + number, addresses(desired.names().group(number))));
        settings.put(
                RETIRED_GROUPS, groups.retired().stream().map(String::valueOf).collect(Collectors.joining(",")));
        var files = new TreeMap<>(Map.of(FILE, SettingsText.of(settings), AUTHORITIES, groups.authorities()));
        HbaEntry.of(desired).ifPresent(rules -> files.put(rules.name(), rules.text()));
        return new ConfigMapBuilder()
                .withMetadata(desired.owned(desired.names().routers()))
                .withData(files)
                .build();
    }

    /** The leader comes first, so that no other node forwards the statements. */
    private static String addresses(Names group) {
        return Stream.of(group.readWrite(), group.cluster())
                .map(service -> group.host(service) + ":" + Ports.SQL)
                .collect(Collectors.joining(","));
    }

    /** Digest of the settings whose change needs new pods. */
    static String digest(DesiredRouters desired) {
        return SettingsText.digest(readAtStart(desired));
    }

    private static Map<String, String> readAtStart(DesiredRouters desired) {
        var rebalance = desired.spec().rebalance();
        var settings = new TreeMap<String, String>();
        settings.put(PREFIX + "secret-file", RouterSecretMount.FILE);
        settings.put(PREFIX + "data-folder", DATA);
        settings.put(PREFIX + "sql.host", ANY_ADDRESS);
        settings.put(PREFIX + "sql.port", Integer.toString(Ports.SQL));
        settings.put(PREFIX + "admin.host", ANY_ADDRESS);
        settings.put(PREFIX + "admin.port", Integer.toString(Ports.ADMIN));
        settings.put(PREFIX + "tls.certificate-file", NodeTls.FOLDER + "/" + CertificateSecret.CERTIFICATE);
        settings.put(PREFIX + "tls.key-file", NodeTls.FOLDER + "/" + CertificateSecret.KEY);
        settings.put(PREFIX + "tls.required", "true");
        settings.put(PREFIX + "groups-tls.authority-file", FOLDER + "/" + AUTHORITIES);
        settings.put(PREFIX + "postgres.control-folder", "/run/omnisql/control");
        settings.put(PREFIX + "postgres.socket-folder", "/run/omnisql/socket");
        settings.put(PREFIX + "rebalance.range-bytes-max", bytes(rebalance.rangeSize()));
        settings.put(PREFIX + "rebalance.imbalance-bytes-min", bytes(rebalance.imbalance()));
        Optional.ofNullable(desired.spec().routers().maxConnections())
                .ifPresent(count -> settings.put(PREFIX + "sql.max-connections", count.toString()));
        HbaEntry.of(desired).ifPresent(rules -> settings.put(PREFIX + "sql.hba-file", rules.path()));
        return settings;
    }

    private static String bytes(String quantity) {
        return new Quantity(quantity).getNumericalAmount().toBigInteger().toString();
    }
}
