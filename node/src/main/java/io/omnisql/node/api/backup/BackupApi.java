package io.omnisql.node.api.backup;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.ArchiveJson;
import io.omnisql.backup.leader.Refusal;
import io.omnisql.node.api.admin.AdminRoutes;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.backup.BackupRequest;
import io.omnisql.node.backup.Backups;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.Reply;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** The admin API for backups. Any node answers, by asking the leader. The methods block, and a successful reply has a JSON tree. */
@Singleton
public class BackupApi {
    private final AdminRoutes admin;
    private final MeterRegistry registry;
    private final boolean isEnabled;
    private volatile @Nullable Backups backups;

    /** The name of a base backup or of a restore point. */
    record NameBody(@Nullable String name) {}

    /** The base backup to verify; null for the newest one. */
    record VerifyBody(@Nullable String backupId) {}

    @Inject
    BackupApi(AdminRoutes admin, MeterRegistry registry, Config config) {
        this.admin = admin;
        this.registry = registry;
        this.isEnabled =
                config.getOptionalValue("omnisql.backup.location", String.class).isPresent();
    }

    /** Answers for these backups until the result is closed. Call it after the node has bound its metrics, which removes earlier ones. */
    public AutoCloseable open(Backups running) {
        new BackupMetrics(registry, running::summary).bind();
        backups = running;
        return () -> backups = null;
    }

    void register(@Observes ManagementInterface management) {
        Router router = management.router();
        admin.add(router, HttpMethod.GET, "backups", (path, body) -> status());
        admin.add(router, HttpMethod.GET, "backups/summary", (path, body) -> summary());
        admin.add(router, HttpMethod.GET, "backups/jobs/:id", (path, body) -> job(requireNonNull(path.get("id"))));
        admin.add(router, HttpMethod.POST, "backups", (path, body) -> start(Json.read(body, NameBody.class).name));
        admin.add(
                router,
                HttpMethod.POST,
                "backups/verify",
                (path, body) -> verify(Json.read(body, VerifyBody.class).backupId));
        admin.add(
                router,
                HttpMethod.POST,
                "backups/restore-points",
                (path, body) -> createRestorePoint(requireNonNull(Json.read(body, NameBody.class).name, "name")));
    }

    /** The backups, the restorable periods, the jobs and the current problem. */
    public Reply status() {
        if (isEnabled) {
            return ask(new BackupRequest.GetReport(), null);
        }
        List<String> none = List.of();
        return new Reply.Done(ArchiveJson.tree(
                Map.of("enabled", false, "periods", none, "backups", none, "restorePoints", none, "jobs", none)));
    }

    /** The figures and the current problem. Its size does not depend on the number of backups. */
    private Reply summary() {
        return ask(new BackupRequest.GetSummary(), null);
    }

    /** Queues a base backup, unless one of this name waits, runs or is complete. */
    public Reply start(@Nullable String name) {
        return ask(new BackupRequest.StartBackup(name), name);
    }

    /** The state of a job. */
    public Reply job(String id) {
        return ask(new BackupRequest.GetJob(id), id);
    }

    /** Queues the verification of this base backup, or of the newest one. */
    public Reply verify(@Nullable String backupId) {
        return ask(new BackupRequest.StartVerification(backupId), backupId);
    }

    /** Creates a restore point, and waits until it is archived. */
    public Reply createRestorePoint(String name) {
        return ask(new BackupRequest.CreateRestorePoint(name), name);
    }

    private Reply ask(BackupRequest request, @Nullable String name) {
        Backups running = backups;
        if (name != null && !Archive.NAME.matcher(name).matches()) {
            return Reply.badRequest(
                    "a name or id has 1 to 63 letters, digits, '.', '_' or '-', and begins with a letter or digit");
        }
        if (!isEnabled) {
            return Reply.conflict("backup_not_configured", "backups are off; set omnisql.backup.location", null);
        }
        if (running == null) {
            return NodeView.NOT_RUNNING;
        }
        try {
            return new Reply.Done(running.askLeader(request));
        } catch (Refusal refused) {
            String message = String.valueOf(refused.getMessage());
            return refused.isTemporary()
                    ? Reply.unavailable(refused.code(), message)
                    : Reply.conflict(refused.code(), message, null);
        }
    }
}
