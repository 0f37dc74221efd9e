package io.omnisql.operator.dependent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartSettingsTest {
    @Test
    void fenceAndBootstrapEndWhileStartSettingsAndTheirFilesAreKept() {
        var existing = settings(Map.of(
                "node.properties",
                "a=old\nomnisql.bootstrap.members=db-0\nomnisql.bootstrap.nonce=1\n",
                "pg_hba.conf",
                "rules",
                "fenced-pod",
                "db-0"));
        var wanted = settings(Map.of("node.properties", "a=new\nb=new\n"));

        assertThat(StartSettings.differ(wanted, existing)).isTrue();
        assertThat(StartSettings.kept(wanted, existing).getData())
                .isEqualTo(Map.of("node.properties", "a=old\n", "pg_hba.conf", "rules"));
    }

    @Test
    void routersGetNewGroupsAndRulesWithTheirOldTemplate() {
        var existing =
                settings(Map.of("router.properties", "a=old\nomnisql.router.groups.1=x\n", "pg_hba.conf", "old"));
        var wanted = settings(Map.of("router.properties", "a=new\nomnisql.router.groups.2=y\n", "pg_hba.conf", "new"));

        var kept = StartSettings.kept(wanted, existing);

        assertThat(kept.getData())
                .isEqualTo(Map.of("router.properties", "a=old\nomnisql.router.groups.2=y\n", "pg_hba.conf", "new"));
        assertThat(StartSettings.differ(kept, existing)).isFalse();
        assertThat(StartSettings.kept(wanted, kept)).isEqualTo(kept);
    }

    private static ConfigMap settings(Map<String, String> files) {
        return new ConfigMapBuilder().withData(files).build();
    }
}
