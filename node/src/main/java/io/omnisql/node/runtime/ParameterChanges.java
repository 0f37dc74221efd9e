package io.omnisql.node.runtime;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.settings.SettingsReview;
import io.omnisql.node.runtime.settings.SettingsSources;
import io.omnisql.node.runtime.settings.SettingsWatch;
import io.omnisql.postgres.server.PostgresParameters;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.QuotedParameters;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Checks new parameters for a running PostgreSQL, and applies those of the settings files that need no restart. */
final class ParameterChanges {
    private static final Logger LOG = Logger.getLogger(ParameterChanges.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE_MAX = Duration.ofSeconds(8);
    private static final Duration STEP_MAX = Duration.ofSeconds(15);

    /** PostgreSQL starts with a wrong or unknown parameter of a library, and only logs it. */
    private static final String NOT_APPLIED = """
            SELECT DISTINCT lower(name) FROM pg_file_settings
             WHERE name LIKE '%.%' AND (error IS NOT NULL OR lower(name) NOT IN (SELECT lower(name) FROM pg_settings))
             ORDER BY 1""";

    private final PostgresServer server;
    private final NodeConfig config;
    private final QuotedParameters quoted;

    /** A change that waits until PostgreSQL runs. Only the watching thread uses it. */
    private @Nullable Map<String, String> pending;

    /** The parameters for which {@link #ofLibraries} holds. Only the watching thread uses them. */
    private Map<String, String> examined = Map.of();

    private volatile List<Warning> ofChange = List.of();
    private volatile List<Warning> ofLibraries = List.of();

    ParameterChanges(PostgresServer server, NodeConfig config) {
        this.server = server;
        this.config = config;
        this.quoted = QuotedParameters.of(config.postgres().parameters());
    }

    /** Answers whether this node would start with exactly these parameters. Any thread. */
    Reply check(Map<String, String> given) throws IOException {
        try {
            return new Reply.Done(Map.of("needRestart", needRestart(accepted(given))));
        } catch (IllegalArgumentException refused) {
            return Reply.badRequest(String.valueOf(refused.getMessage()));
        }
    }

    /** The differences between the parameters in the files and those in force. Never blocks. */
    List<Warning> warnings() {
        List<Warning> ofQuotes = warning(
                SettingsReview.DOUBTFUL,
                "PostgreSQL refuses one of these parameters without its quotes, so the quotes count as part of their values."
                        + " Correct the value that PostgreSQL's log names",
                quoted.keptIn(server.parameters()));
        return Stream.of(ofChange, ofLibraries, ofQuotes).flatMap(List::stream).toList();
    }

    /** Starts to follow the files. */
    void watch(Periodic periodic) {
        var sources = new SettingsSources(ConfigProvider.getConfig().unwrap(SmallRyeConfig.class));
        periodic.startWithBackoff("parameters", PERIOD, RETRY_PAUSE_MAX, () -> follow(sources));
    }

    private void follow(SettingsSources sources) throws IOException {
        try {
            pending = sources.poll() ? sources.parameters() : pending;
            if (pending != null) {
                apply(accepted(pending));
            }
        } catch (IllegalArgumentException refused) {
            LOG.errorf(
                    "Parameters refused, the previous ones stay in force. Correct them before the node restarts: cause=%s",
                    refused.getMessage());
            ofChange = List.of(new Warning(
                    "parameters_refused",
                    "The changed parameters were refused. The previous ones stay in force, and the node would not become"
                            + " ready after a restart. Its log has the cause"));
        }
        pending = null;
        examineLibraries();
    }

    private void examineLibraries() {
        Map<String, String> current = server.parameters();
        if (current.equals(examined)) {
            return;
        }
        try {
            List<String> names = current.keySet().stream().anyMatch(name -> name.contains("."))
                    ? server.queries().list(NOT_APPLIED, row -> row.getString(1))
                    : List.of();
            ofLibraries = warning(
                    SettingsReview.IGNORED,
                    "PostgreSQL ignores these parameters. Check their names, their values and shared_preload_libraries",
                    names);
            examined = current;
        } catch (IOException e) { // Replication reports a PostgreSQL that does not run.
            LOG.debugf("The parameters of libraries are examined later: cause=%s", e.getMessage());
        }
    }

    private static List<Warning> warning(String kind, String text, List<String> names) {
        return names.isEmpty() ? List.of() : List.of(new Warning(kind, text + ": " + String.join(", ", names)));
    }

    private Map<String, String> accepted(Map<String, String> given) throws IOException {
        Map<String, String> wanted =
                quoted.afterChange(server.parameters(), ComponentSettings.checkedParameters(config, given));
        PostgresParameters.checkVersion(wanted, server.version()); // After an upgrade it can differ from the setting.
        Optional<String> objection = server.objectionTo(wanted, STEP_MAX);
        if (objection.isPresent()) {
            throw new IllegalArgumentException("PostgreSQL would not start: " + objection.get());
        }
        return wanted;
    }

    private void apply(Map<String, String> wanted) throws IOException {
        List<String> reloaded =
                changed(wanted).filter(ParameterCatalog::isReloadable).toList();
        var next = new HashMap<>(server.parameters());
        reloaded.forEach(name -> next.compute(name, (_, _) -> wanted.get(name)));
        server.reload(next, STEP_MAX); // Also without a difference: the last attempt may have failed halfway.
        if (!reloaded.isEmpty()) {
            LOG.infof("Parameters reloaded: names=%s", reloaded);
        }
        if (!next.equals(wanted)) {
            LOG.warnf("Parameters take effect when the node restarts: names=%s", needRestart(wanted));
        }
        ofChange = warning(
                SettingsWatch.RESTART_PENDING,
                "These parameters take effect when the node restarts",
                needRestart(wanted));
    }

    private List<String> needRestart(Map<String, String> wanted) {
        return changed(wanted)
                .filter(name -> !ParameterCatalog.isReloadable(name))
                .toList();
    }

    private Stream<String> changed(Map<String, String> wanted) {
        Map<String, String> current = server.parameters();
        return Stream.concat(current.keySet().stream(), wanted.keySet().stream())
                .filter(name -> !Objects.equals(current.get(name), wanted.get(name)))
                .distinct()
                .sorted();
    }
}
