package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.KubectlPlugin;
import io.omnisql.e2e.support.OnKubernetes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code kubectl omnisql} shows and administers a cluster with nothing but the user's kubeconfig. */
@Tag("long")
class CommandLineIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void pluginShowsAndAdministersTheCluster(@TempDir Path folder) throws Exception {
        Installation cluster = KUBERNETES.shared();
        KubectlPlugin omnisql = KUBERNETES.plugin(cluster, folder);
        String leader = cluster.leader();
        String follower = cluster.pods().stream()
                .filter(pod -> !pod.equals(leader))
                .findFirst()
                .orElseThrow();

        assertThat(omnisql.run("status", "--wait")).contains("healthy, 3 of 3 nodes ready", leader, follower);
        assertThat(omnisql.run("psql", "-Atc", "SELECT 'as ' || current_user")).contains("as app");
        assertThat(omnisql.run("logs", follower, "--tail", "100000")).contains("step=");
        assertThat(omnisql.run("leader", "transfer", follower)).contains("(" + follower + ")");
        assertThat(omnisql.run("support-bundle")).contains("has 21 parts").doesNotContain("Missing");
    }
}
