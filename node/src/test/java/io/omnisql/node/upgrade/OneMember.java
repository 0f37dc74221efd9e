package io.omnisql.node.upgrade;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.postgres.server.PgUpgrade;
import io.omnisql.postgres.server.PostgresBinaries;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** A member without a running node: it has only a folder, and real servers there. */
class OneMember implements UpgradeHost {
    private final Path folder;
    private final Map<String, String> parameters;

    OneMember(Path folder, Map<String, String> parameters) {
        this.folder = folder;
        this.parameters = parameters;
    }

    static Attempt attempt(Installation target) {
        return attempt(target, false);
    }

    static Attempt attempt(Installation target, boolean keepsLexemes) {
        var members = new ClusterMembership(1, 2, List.of(new Member(1, new UUID(0, 1), "127.0.0.1:1", 0)), 1, 1);
        return new Attempt(UUID.randomUUID(), 1, new UUID(2, 2), members, 1, target, null, 1, keepsLexemes);
    }

    @Override
    public Path folder() {
        return folder;
    }

    @Override
    public PostgresServer openOwn(Installation installation, Map<String, String> overrides) throws IOException {
        return open(folder.resolve("postgresql"), installation, overrides);
    }

    @Override
    public PostgresServer openNext(Installation installation, Map<String, String> overrides) throws IOException {
        return open(folder.resolve("postgresql").resolve(PgUpgrade.FOLDER), installation, overrides);
    }

    private PostgresServer open(Path files, Installation installation, Map<String, String> overrides)
            throws IOException {
        var all = new HashMap<>(parameters);
        all.putAll(overrides);
        return PostgresServer.embedded(
                new PostgresServer.Settings(files, PostgresServer.defaultSocketFolder(files), 10, all),
                new PostgresBinaries(Path.of(Objects.requireNonNull(installation.folder())), installation.version()));
    }

    @Override
    public Optional<Running> running() {
        return Optional.empty();
    }

    @Override
    public Optional<String> objectionTo(PostgresVersion version) {
        return Optional.empty();
    }

    @Override
    public NodeIdentity identity() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Installation installation() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void pause(ClusterMembership members) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void resume() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void retire() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void showStatus(String status) {
        throw new UnsupportedOperationException();
    }

    @Override
    public byte[] ask(String address, byte[] request) {
        throw new UnsupportedOperationException();
    }
}
