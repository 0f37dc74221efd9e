package io.omnisql.node.runtime;

import io.omnisql.node.admin.AdminApiContext;
import io.omnisql.node.admin.NodeFacts;
import io.omnisql.node.admin.NodeFacts.ApplierState;
import io.omnisql.node.admin.NodeFacts.Slow;
import io.omnisql.node.admin.NodeFacts.SnapshotProgress;
import io.omnisql.node.admin.NodeView;
import io.omnisql.node.apply.ApplyStatus;
import io.omnisql.node.apply.DatabaseBootstrap;
import io.omnisql.node.http.SqlApiContext;
import io.omnisql.node.membership.MembershipAdmin;
import io.omnisql.node.postgres.CatalogQueries;
import io.omnisql.node.postgres.CatalogQueries.Answer;
import io.omnisql.node.replica.LogActivity.DiskUse;
import io.omnisql.node.replica.LogActivity.Retained;
import io.omnisql.node.settings.ClusterSettings;
import io.omnisql.node.settings.Limits;
import io.omnisql.node.settings.NodeConfig;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;

/** Connects the HTTP endpoints with the components of a started node. The endpoints exist before the node starts and after it stops. */
@Singleton
public class NodeParts {
    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(2);

    private final NodeConfig config;
    private final NodeView view;
    private final SqlApiContext api;
    private final AdminApiContext adminApi;
    private final String version;
    private @Nullable NodeWatch watch;

    @Inject
    NodeParts(
            NodeConfig config,
            NodeView view,
            SqlApiContext api,
            AdminApiContext adminApi,
            @ConfigProperty(name = "quarkus.application.version") String version) {
        this.config = config;
        this.view = view;
        this.api = api;
        this.adminApi = adminApi;
        this.version = version;
    }

    void publish(NodeRuntime runtime, ClusterSettings settings) {
        NodeRuntime.Components components = runtime.components();
        var queries = new CatalogQueries(components.postgres(), DatabaseBootstrap.DATABASE);
        NodeWatch started = NodeWatch.start(queries::ask, components.log(), () -> transferLeadership(components));
        watch = started;
        view.open(new NodeFacts(
                runtime.identity().self(),
                config.node().location(),
                settings.name().orElseGet(() -> runtime.identity().clusterUid().toString()),
                components.membership().configuration()::others,
                components.replica(),
                components.gateway(),
                components.pendingWrites(),
                components.divergence(),
                components.applier().digests(),
                components.log(),
                components.traffic(),
                new EdgeView(components, started, settings.isReader())));
        if (!components.sqlServer().isOpen()) {
            return; // The node waits for a snapshot: until then HTTP clients must not read its data either.
        }
        api.open(new SqlApiContext.Parts(
                components.gateway(),
                components.reader(),
                components.postgres().superuser(),
                config.sql().defaultReadLevel(),
                config.sql().timeout(),
                Limits.defaults().httpRequestsMax(),
                Limits.httpBodiesBytesMax(),
                components.sqlServer().passwordAttempts()));
    }

    /** A leader must execute transactions and answer reads of other nodes, which needs PostgreSQL. */
    private static void transferLeadership(NodeRuntime.Components components) {
        try {
            components.membership().handOver().transferLeadership(HAND_OVER_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void openAdmin(MembershipAdmin membership) {
        adminApi.open(
                membership,
                config.admin().tokenFile(),
                config.node().dataFolder().toAbsolutePath());
    }

    void membersChanged() {
        view.membersChanged();
    }

    void drain(boolean drain) {
        view.drain(drain);
    }

    boolean isDraining() {
        return view.isDraining();
    }

    String version() {
        return version;
    }

    void withdraw() {
        api.close();
        view.close();
        NodeWatch running = watch;
        if (running != null) {
            running.close();
        }
    }

    private record EdgeView(NodeRuntime.Components components, NodeWatch watch, boolean isReader)
            implements NodeFacts.Outside {
        @Override
        public boolean hasCaughtUp() {
            return components.membership().progress().wasCaughtUp();
        }

        @Override
        public long lagEntries() {
            return components.membership().progress().lagEntries();
        }

        @Override
        public boolean isPostgresReady() {
            return components.postgres().isReady() && watch.postgresAnswers();
        }

        @Override
        public String postgresVersion() {
            Answer answer = watch.answer();
            return answer == null ? "unknown" : answer.version();
        }

        @Override
        public long databaseBytes() {
            Answer answer = watch.answer();
            return answer == null ? 0 : answer.databaseBytes();
        }

        @Override
        public long postgresSessions() {
            Answer answer = watch.answer();
            return answer == null ? 0 : answer.sessions();
        }

        @Override
        public DiskUse logDiskUse() {
            return watch.diskUse();
        }

        @Override
        public Retained logRetained() {
            return watch.retained();
        }

        @Override
        public SnapshotProgress snapshots() {
            var progress = components.snapshots().progress();
            return new SnapshotProgress(
                    progress.isTaking(), progress.servedBytes(), progress.isFetching(), progress.fetchedBytes());
        }

        @Override
        public long tablesConfirmedSlot() {
            return components.comparison().confirmedSlot();
        }

        @Override
        public boolean hasKeptDivergedData() {
            return components.snapshots().hasKeptDivergedData();
        }

        @Override
        public boolean isSqlPortOpen() {
            return components.sqlServer().isOpen();
        }

        @Override
        public ApplierState applierState() {
            return switch (components.applier().status().state()) {
                case ApplyStatus.State.Starting ignored -> ApplierState.STARTING;
                case ApplyStatus.State.Running ignored -> ApplierState.RUNNING;
                case ApplyStatus.State.Retrying ignored -> ApplierState.RETRYING;
                case ApplyStatus.State.Stopped ignored -> ApplierState.STOPPED;
            };
        }

        @Override
        public Optional<Slow> slowCommand() {
            return components
                    .applier()
                    .slowCommand()
                    .map(command -> new Slow(command.slot(), command.since().toSeconds()));
        }

        @Override
        public long durableAppliedIndex() {
            return components.applier().durableAppliedIndex();
        }

        @Override
        public int sqlConnections() {
            return components.sqlServer().sessions();
        }
    }
}
