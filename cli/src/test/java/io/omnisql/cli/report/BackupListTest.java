package io.omnisql.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Transport;
import java.net.URI;
import org.junit.jupiter.api.Test;

class BackupListTest {
    @Test
    void showsBackupsPeriodsPointsAndTheProblem() {
        String answer = """
                {"enabled": true, "location": "/backups", "archive": "a1", "later": 1, "problem": {"message": "denied"},
                 "backups": [{"id": "b1"},
                   {"id": "b2", "name": "mine", "finishedAt": "2030-01-01T00:00:00Z", "databaseBytes": 2048, "storedBytes": 9,
                    "verification": {"ok": false, "at": "2030-01-02T00:00:00.120Z"}}],
                 "periods": [{"from": "2030-01-03T00:00:00Z", "until": "2030-01-04T00:00:00.123456Z"}],
                 "restorePoints": [{"name": "before", "createdAt": "2030-01-05T00:00:00Z"}]}""";

        assertThat(text(answer)).isEqualTo("""
                ID  NAME  FINISHED              DATABASE  STORED  VERIFICATION
                b1  -                           0 B       0 B     -
                b2  mine  2030-01-01T00:00:00Z  2.0 KiB   9 B     failed 2030-01-02T00:00:00.120Z

                Archive a1 in /backups
                Restorable from 2030-01-03T00:00:00Z until 2030-01-04T00:00:00.123456Z
                Restore point before at 2030-01-05T00:00:00Z
                Problem: denied""");
    }

    @Test
    void saysThatBackupsAreOff() {
        assertThat(text("{\"enabled\": false}")).startsWith("Backups are off.");
    }

    private static String text(String answer) {
        Transport node = (_, _, _, _) -> new Transport.Response(200, answer);
        return BackupList.text(new AdminClient(node, URI.create("http://a.example"), () -> "secret").backups());
    }
}
