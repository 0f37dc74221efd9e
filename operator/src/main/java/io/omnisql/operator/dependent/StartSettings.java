package io.omnisql.operator.dependent;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.omnisql.operator.dependent.gateway.GatewayObjects;
import io.omnisql.operator.dependent.node.FenceContainer;
import io.omnisql.operator.dependent.node.NodeConfigMap;
import io.omnisql.operator.dependent.node.ReaderConfigMap;
import io.omnisql.operator.dependent.sharding.RouterConfigMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings in a ConfigMap that may only change together with the pod template, because they can name its volumes or need its image. */
public final class StartSettings {
    private static final Set<String> FILES = Set.of(NodeConfigMap.FILE, RouterConfigMap.FILE);

    /** Prefixes of the settings that fit every template, and therefore are not in its digest. */
    private static final List<String> INDEPENDENT = List.of(
            NodeConfigMap.MEMBERS,
            NodeConfigMap.NONCE,
            ReaderConfigMap.MEMBERS,
            GatewayObjects.MEMBERS,
            RouterConfigMap.AUTOMATIC,
            RouterConfigMap.GROUPS,
            RouterConfigMap.RETIRED_GROUPS);

    private StartSettings() {}

    /** Whether the two versions of a ConfigMap need different pod templates. */
    public static boolean differ(ConfigMap wanted, ConfigMap existing) {
        return FILES.stream().anyMatch(file -> !startLines(wanted, file).equals(startLines(existing, file)));
    }

    /** The wanted ConfigMap with the start settings of the existing one, and with the files that those may name. */
    public static ConfigMap kept(ConfigMap wanted, ConfigMap existing) {
        var files = new TreeMap<>(existing.getData());
        files.remove(FenceContainer.KEY);
        files.putAll(wanted.getData());
        for (String file : FILES) {
            files.computeIfPresent(
                    file,
                    (_, text) -> Stream.concat(
                                    startLines(existing, file).stream(),
                                    text.lines().filter(StartSettings::isIndependent))
                            .collect(Collectors.joining("\n", "", "\n")));
        }
        return new ConfigMapBuilder(wanted).withData(files).build();
    }

    private static List<String> startLines(ConfigMap settings, String file) {
        return settings.getData()
                .getOrDefault(file, "")
                .lines()
                .filter(line -> !isIndependent(line))
                .toList();
    }

    private static boolean isIndependent(String line) {
        return INDEPENDENT.stream().anyMatch(line::startsWith);
    }
}
