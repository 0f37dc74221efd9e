package io.omnisql.operator.dependent.gateway;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.omnisql.operator.api.GatewaySpec;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.SettingsText;
import io.omnisql.operator.dependent.network.GatewayNetworkPolicy;
import io.omnisql.operator.dependent.node.HbaEntry;
import io.omnisql.operator.dependent.node.NodeConfigMap;
import io.omnisql.operator.dependent.node.ReaderDisruptionBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The objects that only gateways need, in the order in which they must be created. */
public final class GatewayObjects {
    /** Setting with the addresses of the members. It is not in the digest, because a running gateway learns of new members. */
    public static final String MEMBERS = "omnisql.gateway.members";

    private GatewayObjects() {}

    /** The objects that must exist. Gateways that stop still need their network policy and their login rules. */
    public static List<HasMetadata> of(DesiredState desired) {
        var gateways = desired.gateways();
        if (gateways == null) {
            return List.of();
        }
        var spec = desired.spec().gateway();
        var settings = settings(desired, spec);
        List<HasMetadata> objects = new ArrayList<>(List.of(configMap(desired, settings)));
        GatewayNetworkPolicy.desired(desired).ifPresent(objects::add);
        if (gateways.pods() > 1 && desired.spec().podDisruptionBudget().enabled()) {
            objects.add(ReaderDisruptionBudget.of(
                    desired.ofGateways(), desired.names().gatewaySelector()));
        }
        if (spec != null && gateways.pods() > 0) {
            objects.add(GatewayDeployment.desired(desired, spec, gateways, SettingsText.digest(settings)));
        }
        return objects;
    }

    private static Map<String, String> settings(DesiredState desired, @Nullable GatewaySpec spec) {
        var settings = new TreeMap<>(NodeConfigMap.connectionSettings(desired));
        if (spec != null) {
            settings.put("omnisql.sql.max-clients", Integer.toString(spec.maxConnections()));
        }
        return settings;
    }

    /** It names no member that is not wanted and has no pod, because a gateway dials each address for as long as it runs. */
    private static ConfigMap configMap(DesiredState desired, Map<String, String> settings) {
        var all = new TreeMap<>(settings);
        int members = Math.max(desired.spec().replicas(), desired.pods());
        all.put(MEMBERS, NodeConfigMap.addresses(desired.names(), members));
        var files = new TreeMap<>(Map.of(NodeConfigMap.FILE, SettingsText.of(all)));
        HbaEntry.of(desired).ifPresent(rules -> files.put(rules.name(), rules.text()));
        return new ConfigMapBuilder()
                .withMetadata(desired.ofGateways())
                .withData(files)
                .build();
    }
}
