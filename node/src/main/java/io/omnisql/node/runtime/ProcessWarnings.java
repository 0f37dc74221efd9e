package io.omnisql.node.runtime;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.api.admin.NodeWarnings;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.settings.SettingsWatch;
import io.omnisql.node.upgrade.Installation;
import io.smallrye.config.SmallRyeConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;

/** The warnings about settings, parameters and certificates. Most also hold while the node belongs to no cluster. */
record ProcessWarnings(NodeParts parts, NodeLifecycle lifecycle, NodeUpgrade upgrade) {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** Reports them, and keeps the gauge of all warnings current, until {@code periodic} is closed. */
    void start(Periodic periodic) {
        var settings = new SettingsWatch(
                ConfigProvider.getConfig().unwrap(SmallRyeConfig.class), ProcessWarnings::validate, this::stored);
        settings.check();
        NodeWarnings warnings = parts.view().warnings();
        warnings.add("settings", settings::warnings);
        warnings.add(
                "parameters",
                () -> lifecycle
                        .components()
                        .map(running -> running.parameters().warnings())
                        .orElse(List.of()));
        warnings.add("certificates", parts.certificates()::warnings);
        periodic.start("warnings", PERIOD, () -> {
            warnings.publish();
            settings.check();
        });
    }

    private static void validate(NodeConfig changed) {
        var _ = ClusterSettings.of(changed);
        var _ = ComponentSettings.of(changed);
    }

    /** A major upgrade and a change of the members override these settings. */
    private Map<String, String> stored() {
        Map<String, String> values = new HashMap<>();
        Installation running = upgrade.installation();
        values.put(PostgresVersion.KEY, running.version().toString());
        if (running.version() != NodePostgres.version(parts.config().postgres()) && running.folder() != null) {
            values.put("omnisql.postgres.programs-folder", running.folder());
        }
        lifecycle.components().ifPresent(components -> {
            ClusterMembership members = components.configuration().current();
            values.put("omnisql.cluster.prepare-quorum", Integer.toString(members.prepareQuorum()));
            values.put("omnisql.cluster.accept-quorum", Integer.toString(members.acceptQuorum()));
        });
        return values;
    }
}
