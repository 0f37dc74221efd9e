package io.omnisql.node.runtime;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.certificates.CertificateFolder;
import io.omnisql.node.api.join.ClusterSecrets;
import io.omnisql.node.api.join.JoinApi;
import io.omnisql.node.runtime.settings.NodeConfig;
import io.omnisql.node.runtime.tls.Certificates;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/** The duties of a node that has its cluster's certificate authority: it renews its own certificate, and admits new machines. */
@Singleton
public class OwnAuthority {
    private static final Logger LOG = Logger.getLogger(OwnAuthority.class);
    private static final Duration CHECK_INTERVAL = Duration.ofHours(1);

    private final NodeConfig config;
    private final JoinApi joinApi;
    private final Certificates certificates;
    private final Periodic periodic = new Periodic();

    @Inject
    OwnAuthority(NodeConfig config, JoinApi joinApi, Certificates certificates) {
        this.config = config;
        this.joinApi = joinApi;
        this.certificates = certificates;
    }

    /** Does nothing without {@code omnisql.authority.folder}. Throws {@link IllegalArgumentException} for wrong settings or files. */
    public void start() {
        config.authority().folder().ifPresent(path -> start(new CertificateFolder(path)));
    }

    private void start(CertificateFolder folder) {
        List<String> hosts = required(
                        "omnisql.authority.hosts", config.authority().hosts())
                .stream()
                .map(String::strip)
                .toList();
        try {
            renew(folder, hosts);
        } catch (IOException e) {
            throw new IllegalArgumentException("omnisql.authority.folder: " + e, e);
        }
        periodic.start("certificate-renewal", CHECK_INTERVAL, () -> renew(folder, hosts));
        // A machine that joins gets the token of all members. Without that setting each node has its own.
        config.admin().tokenFile().ifPresent(tokenFile -> admitMachines(folder, tokenFile, hosts.getFirst()));
    }

    private void admitMachines(CertificateFolder folder, Path tokenFile, String host) {
        var secrets = new ClusterSecrets(
                folder,
                required("omnisql.peer.secret-file", config.peer().secretFile()),
                tokenFile,
                required("omnisql.bootstrap.password-file", config.bootstrap().passwordFile()),
                sharedSettings());
        joinApi.open(secrets, host + ":" + config.admin().port());
    }

    void stop(@Observes ShutdownEvent event) {
        periodic.close();
    }

    /** Quarkus has read the former file before the node starts. */
    private void renew(CertificateFolder folder, List<String> hosts) throws IOException {
        if (folder.renew(hosts, Instant.now())) {
            LOG.infof("Certificate issued: hosts=%s", hosts);
            certificates.reloadOfPeerPort();
        }
    }

    private List<String> sharedSettings() {
        List<String> keys = new ArrayList<>();
        config.postgres().parameters().keySet().forEach(name -> keys.add("omnisql.postgres.parameters." + name));
        config.backup().location().ifPresent(_ -> keys.add("omnisql.backup.location"));
        config.sql().routerSecretFile().ifPresent(_ -> keys.add("omnisql.sql.router-secret-file"));
        return keys;
    }

    private static <T> T required(String key, Optional<T> value) {
        return value.orElseThrow(() -> new IllegalArgumentException(key + ": omnisql.authority.folder needs it"));
    }
}
