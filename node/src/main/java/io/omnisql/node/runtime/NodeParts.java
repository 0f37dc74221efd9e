package io.omnisql.node.runtime;

import io.omnisql.node.api.admin.AdminRoutes;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.api.backup.BackupApi;
import io.omnisql.node.api.console.ConsoleRoutes;
import io.omnisql.node.api.http.SqlResource;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.tls.Certificates;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.nio.file.Path;

/** The objects that live as long as the process: the settings, and the HTTP endpoints, which also answer while the node does not run. */
@Singleton
public record NodeParts(
        NodeConfig config,
        Vertx vertx,
        Certificates certificates,
        NodeView view,
        SqlResource sqlApi,
        ConsoleRoutes console,
        BackupApi backupApi,
        AdminRoutes adminApi) {
    /** The data folder. Throws {@link IllegalArgumentException} if it is not set. */
    public Path folder() {
        return config.node()
                .dataFolder()
                .orElseThrow(() ->
                        new IllegalArgumentException("omnisql.node.data-folder: a node needs a folder for its data"))
                .toAbsolutePath();
    }
}
