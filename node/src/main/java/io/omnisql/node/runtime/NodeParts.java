package io.omnisql.node.runtime;

import io.omnisql.node.api.admin.AdminApiContext;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.admin.NodeFacts.SnapshotProgress;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.api.http.SqlApiContext;
import io.omnisql.node.cluster.membership.MembershipAdmin;
import io.omnisql.node.log.replica.LogActivity.DiskUse;
import io.omnisql.node.log.replica.LogActivity.Retained;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.runtime.settings.ClusterSettings;
import io.omnisql.node.runtime.settings.Limits;
import io.omnisql.node.runtime.settings.NodeConfig;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;

/** Connects the HTTP endpoints with the components of a started node. The endpoints exist before the node starts and after it stops. */
@Singleton
public class NodeParts {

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
        Replicator replicator = components.replicator();
        NodeWatch started = NodeWatch.start(components.postgres(), replicator, components.log());
        watch = started;
        view.open(new NodeFacts(
                runtime.identity().self(),
                config.node().location(),
                settings.name().orElseGet(() -> runtime.identity().clusterUid().toString()),
                components.membership().configuration()::others,
                components.loop(),
                replicator,
                replicator,
                components.sqlServer(),
                components.log(),
                components.traffic(),
                new EdgeView(components, started)));
        Limits limits = Limits.defaults();
        api.open(new SqlApiContext.Parts(
                components.sqlServer(),
                config.sql().defaultReadLevel(),
                config.sql().timeout(),
                limits.httpRequestsMax(),
                Limits.httpBodiesBytesMax(),
                limits.resultBytesMax()));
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

    private record EdgeView(NodeRuntime.Components components, NodeWatch watch) implements NodeFacts.Outside {
        @Override
        public boolean hasCaughtUp() {
            return components.membership().progress().wasCaughtUp();
        }

        @Override
        public long lagEntries() {
            return components.membership().progress().lagEntries();
        }

        @Override
        public String postgresVersion() {
            return watch.answer().version();
        }

        @Override
        public long databaseBytes() {
            return watch.answer().databaseBytes();
        }

        @Override
        public long postgresSessions() {
            return watch.answer().sessions();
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
            var progress = components.replicator().snapshots().progress();
            return new SnapshotProgress(
                    progress.isTaking(), progress.servedBytes(), progress.isFetching(), progress.fetchedBytes());
        }
    }
}
