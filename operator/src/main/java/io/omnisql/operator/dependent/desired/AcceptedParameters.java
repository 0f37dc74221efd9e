package io.omnisql.operator.dependent.desired;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.operator.api.OmniSqlCluster;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The parameters of PostgreSQL that the pods get. They are those of an earlier spec while the nodes refuse the current ones, so the
 * members' ConfigMap stores them in an annotation: the token in the first line, and then a line for each parameter.
 *
 * @param restartToken changes when pods must be replaced even for a reloadable parameter
 */
public record AcceptedParameters(Map<String, String> values, String restartToken) {
    /** Annotation that stores the accepted parameters. */
    public static final String ANNOTATION = "omnisql.io/parameters";

    private static final String FIRST_TOKEN = "initial";

    /** Those of the spec, for a new cluster. An empty value counts as missing, because a node would not start with it. */
    public static AcceptedParameters of(OmniSqlCluster cluster) {
        var values = new TreeMap<>(cluster.getSpec().postgresql().parameters());
        values.values().removeIf(String::isBlank);
        return new AcceptedParameters(values, FIRST_TOKEN);
    }

    /** Empty for any other ConfigMap, and for that of an earlier release. */
    public static Optional<AcceptedParameters> in(ConfigMap settings) {
        return Optional.ofNullable(settings.getMetadata().getAnnotations().get(ANNOTATION))
                .map(AcceptedParameters::parse);
    }

    private static AcceptedParameters parse(String text) {
        var values = new TreeMap<String, String>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> values.put(parts[0], parts[1]));
        return new AcceptedParameters(values, text.lines().findFirst().orElse(FIRST_TOKEN));
    }

    /** These values, for nodes that cannot reload them. */
    public static AcceptedParameters byRestart(Map<String, String> values) {
        return new AcceptedParameters(values, SettingsText.digest(new TreeMap<>(values)));
    }

    /** Without those that only other versions have. */
    public AcceptedParameters knownTo(PostgresVersion version) {
        var known = new TreeMap<>(values);
        ParameterCatalog.missingIn(version).forEach(known::remove);
        return new AcceptedParameters(known, restartToken);
    }

    /** The value of {@link #ANNOTATION}. */
    public String annotation() {
        return restartToken + "\n" + SettingsText.of(new TreeMap<>(values));
    }

    /** The part of a node's settings whose change needs a new pod. */
    public Map<String, String> needingRestart(Map<String, String> settings) {
        String prefix = ParameterCatalog.KEY_PREFIX;
        var part = new TreeMap<>(settings);
        part.keySet()
                .removeIf(
                        key -> key.startsWith(prefix) && ParameterCatalog.isReloadable(key.substring(prefix.length())));
        if (!restartToken.equals(FIRST_TOKEN)) {
            part.put(ANNOTATION, restartToken);
        }
        return part;
    }
}
