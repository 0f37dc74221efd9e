package io.omnisql.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradeFileTest {
    /** Written by release 0.1.0. Members also send the state to each other, and refuse unknown fields. */
    private static final String RELEASED = """
            {"installation":{"version":"V18","folder":"/usr/lib/postgresql/18/bin"},\
            "state":{"attempt":{"id":"00000000-0000-0001-0000-000000000001","number":2,\
            "clusterUid":"00000000-0000-0002-0000-000000000002","configuration":{"id":1,"nextMemberId":2,\
            "members":[{"memberId":1,"incarnation":"00000000-0000-0000-0000-000000000001","address":"127.0.0.1:7000",\
            "priority":0}],"prepareQuorum":1,"acceptQuorum":1},"source":1,"target":{"version":"V18",\
            "folder":"/usr/lib/postgresql/18/bin"},"oldPrograms":null,"consumerTimeoutSeconds":30},\
            "former":{"version":"V17","folder":null},"stage":"STARTED","vote":"BACK","index":42,\
            "oldLog":{"configurationId":1,"timeline":3,"lastRecord":4096,"hasData":true},"hasSlots":true,\
            "problem":"a cause"}}""";

    @Test
    void releasedStateIsReadAndWrittenUnchanged(@TempDir Path folder) throws IOException {
        Path json = Files.writeString(folder.resolve("upgrade.json"), RELEASED);
        var file = new UpgradeFile(folder);
        assertThat(file.stopsNode()).isTrue();

        Files.delete(json);
        file.write(file.state().orElseThrow());

        assertThat(json).hasContent(RELEASED);
    }
}
