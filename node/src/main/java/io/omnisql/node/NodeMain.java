package io.omnisql.node;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.runtime.EventLoops;
import io.omnisql.node.runtime.Gateway;
import io.omnisql.node.runtime.NodeLifecycle;
import io.omnisql.node.runtime.NodeParts;
import io.omnisql.node.runtime.OwnAuthority;
import io.omnisql.node.runtime.recovery.QuorumLossRecovery;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.node.runtime.settings.EffectiveConfig;
import io.omnisql.node.runtime.settings.Exposure;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.settings.SettingsFiles;
import io.omnisql.node.runtime.settings.SettingsReview;
import io.omnisql.node.runtime.settings.SettingsSources;
import io.omnisql.node.upgrade.Installation;
import io.omnisql.node.upgrade.UpgradeFile;
import io.omnisql.postgres.server.Posix;
import io.quarkus.runtime.ApplicationLifecycleManager;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.quarkus.runtime.configuration.ConfigUtils;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.util.ExceptionUtil;
import io.smallrye.config.ConfigValidationException;
import io.smallrye.config.SmallRyeConfig;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The entry point. {@code java -jar quarkus-run.jar} runs a node, or a gateway, until the process is terminated. {@code gateway} refuses to run a node. {@code print-config} prints the
 * effective settings. {@code recover-from-quorum-loss CLUSTER-UID} turns the only remaining node into a new cluster.
 */
@QuarkusMain
@Singleton
public final class NodeMain implements QuarkusApplication {
    private static final Logger LOG = Logger.getLogger(NodeMain.class);

    private static final int FAILED = 1;
    private static final String EVENT_LOOPS = "quarkus.vertx.event-loops-pool-size";
    private static final String EVENT_LOOPS_VARIABLE = "QUARKUS_VERTX_EVENT_LOOPS_POOL_SIZE";

    private final NodeParts parts;
    private final OwnAuthority authority;
    private volatile @Nullable Runnable stop;

    @Inject
    NodeMain(NodeParts parts, OwnAuthority authority) {
        this.parts = parts;
        this.authority = authority;
    }

    /** Starts the process. */
    public static void main(String... arguments) {
        if (List.of(arguments).contains("print-config")) {
            printConfig();
            return;
        }
        if (System.getProperty(EVENT_LOOPS) == null && System.getenv(EVENT_LOOPS_VARIABLE) == null) {
            // The default, one per core, is too few on a machine with two cores.
            System.setProperty(EVENT_LOOPS, String.valueOf(EventLoops.wanted()));
        }
        refuseWrongSettings();
        Posix.createPrivateFiles();
        Quarkus.run(NodeMain.class, arguments);
    }

    private static void printConfig() {
        try {
            SmallRyeConfig config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
            System.out.print(EffectiveConfig.print(config));
            SettingsReview.of(config).forEach(warning -> System.err.println("Warning: " + warning.message()));
            check(config);
        } catch (ConfigurationException refused) {
            System.err.println(refused.getMessage());
            ApplicationLifecycleManager.getDefaultExitCodeHandler().accept(NodeLifecycle.REFUSED, refused);
        }
    }

    private static void check(SmallRyeConfig config) {
        try {
            NodeConfig _ = new SettingsSources(config).mapped();
        } catch (ConfigValidationException | IllegalArgumentException refused) {
            SettingsFiles.places(config, refused.getMessage()).forEach(System.err::println);
            throw new ConfigurationException(refused.getMessage());
        }
    }

    /** Quarkus checks the settings before {@link #run}, and prints the error. This makes it exit with {@link NodeLifecycle#REFUSED} then. */
    private static void refuseWrongSettings() {
        BiConsumer<Integer, Throwable> usual = ApplicationLifecycleManager.getDefaultExitCodeHandler();
        ApplicationLifecycleManager.setDefaultExitCodeHandler((code, cause) -> {
            Throwable root = cause == null ? null : ExceptionUtil.getRootCause(cause);
            if (root instanceof ConfigValidationException) {
                // Quarkus keeps no settings that it has refused.
                SettingsFiles.places(ConfigUtils.configBuilder().build(), root.getMessage())
                        .forEach(System.err::println);
            }
            boolean isWrongSetting =
                    root instanceof ConfigValidationException || root instanceof ConfigurationException;
            usual.accept(isWrongSetting ? NodeLifecycle.REFUSED : code, cause);
        });
    }

    @Override
    public int run(String... arguments) throws Exception {
        SmallRyeConfig config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
        LOG.infof(
                "Settings (print-config also shows those of the HTTP servers):%n%s",
                EffectiveConfig.print(config).replaceAll("(?m)^quarkus\\..*\n", ""));
        try {
            SettingsFiles.checkExpressions(config);
            if (arguments.length > 0 && arguments[0].equals(QuorumLossRecovery.COMMAND)) {
                return recover(arguments.length > 1 ? arguments[1] : null);
            }
            Exposure.check(parts.config(), config);
            start(List.of(arguments).contains("gateway"));
            // The shutdown event stops it. This thread continues at the first signal, while clients are served.
            Quarkus.waitForExit();
        } catch (IllegalArgumentException refused) {
            LOG.fatalf("Wrong settings: %s", refused.getMessage());
            SettingsFiles.places(config, refused.getMessage()).forEach(LOG::fatal);
            return NodeLifecycle.REFUSED;
        }
        return 0;
    }

    private void start(boolean mustBeGateway) throws IOException {
        if (mustBeGateway || parts.config().gateway().members().isPresent()) {
            var gateway = new Gateway(parts);
            stop = gateway::close;
            gateway.start();
        } else {
            authority.start();
            var node = new NodeLifecycle(parts);
            stop = node::close;
            node.start();
        }
    }

    /** Comes after {@code omnisql.node.stop-delay}, and before Quarkus stops event loops and HTTP, so the node can still use them. */
    void onShutdown(@Observes ShutdownEvent event) {
        Optional.ofNullable(stop).ifPresent(Runnable::run);
    }

    private int recover(@Nullable String typedUid) {
        try {
            var upgrades = new UpgradeFile(parts.folder());
            if (upgrades.stopsNode()) {
                throw new IOException("the node is stopped for a major upgrade; start it, and force a rollback first");
            }
            PostgresVersion version = upgrades.installation()
                    .map(Installation::version)
                    .orElse(PostgresVersion.parse(parts.config().postgres().version()));
            var recovery = new QuorumLossRecovery(ClusterSettings.of(parts.config()), parts.folder(), version);
            System.out.println(recovery.recover(typedUid).text());
            return 0;
        } catch (IOException failed) {
            LOG.fatalf("The recovery failed: cause=%s", failed.getMessage());
            return FAILED;
        }
    }
}
