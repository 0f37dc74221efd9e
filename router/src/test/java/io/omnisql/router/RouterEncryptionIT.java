package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Tls;
import io.omnisql.testkit.TestCluster;
import io.smallrye.certs.CertificateGenerator;
import io.smallrye.certs.CertificateRequest;
import io.smallrye.certs.Format;
import io.smallrye.certs.PemCertificateFiles;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** TLS from the client to the router, and from there to a group. */
@Tag("long")
class RouterEncryptionIT {
    @TempDir
    Path folder;

    private PemCertificateFiles certificate(String name) throws Exception {
        return (PemCertificateFiles) new CertificateGenerator(folder, true)
                .generate(new CertificateRequest()
                        .withName(name)
                        .withFormat(Format.PEM)
                        .withCN(name)
                        .withSubjectAlternativeName("IP:127.0.0.1"))
                .getFirst();
    }

    @Test
    void bothSidesAreEncryptedAndVerified() throws Exception {
        PemCertificateFiles ofNode = certificate("node");
        PemCertificateFiles ofRouter = certificate("router");
        try (var database = new TestDatabase(folder)) {
            TestCluster group = database.addGroup(
                    1,
                    Map.of(
                            "OMNISQL_SQL_TLS_CONFIGURATION_NAME", "sql",
                            "OMNISQL_SQL_TLS_REQUIRED", "true",
                            "JDK_JAVA_OPTIONS",
                                    "-Dquarkus.tls.sql.key-store.pem.0.cert=%s -Dquarkus.tls.sql.key-store.pem.0.key=%s"
                                            .formatted(ofNode.certFile(), ofNode.keyFile())));
            TestRouter router = database.addRouter(Map.of(
                    "tls.certificate-file", ofRouter.certFile().toString(),
                    "tls.key-file", ofRouter.keyFile().toString(),
                    "tls.required", "true",
                    "groups-tls.authority-file", ofNode.trustFile().toString()));
            assertServesWith(router, ofRouter);
            assertThatThrownBy(() -> router.connect(Map.of("sslmode", "disable")))
                    .hasMessageContaining("only encrypted");
            var distrusting = new Groups(
                    Map.of(
                            1,
                            List.of(InetSocketAddress.createUnresolved(
                                    "127.0.0.1", group.node(1).sqlPort()))),
                    RouterSecret.read(folder.resolve("router-secret"), "key"),
                    Tls.ofClient(ofRouter.trustFile()));
            assertThatThrownBy(() -> distrusting.openSystem(1)).hasMessageContaining("PKIX");

            // The old certificate stays in use until the new files are complete.
            PemCertificateFiles renewed = certificate("renewed");
            Files.writeString(ofRouter.keyFile(), "");
            assertServesWith(router, ofRouter);
            Files.write(ofRouter.certFile(), Files.readAllBytes(renewed.certFile()));
            Files.write(ofRouter.keyFile(), Files.readAllBytes(renewed.keyFile()));
            assertServesWith(router, renewed);
        }
    }

    private static void assertServesWith(TestRouter router, PemCertificateFiles certificate) throws Exception {
        try (Connection connection = router.connect(Map.of(
                "sslmode", "verify-full", "sslrootcert", certificate.trustFile().toString()))) {
            assertThat(TestCluster.query(connection, "SELECT count(*) FROM omnisql.groups"))
                    .containsExactly("1");
            TestCluster.execute(connection, "LISTEN news");
            router.execute("NOTIFY news");
            assertThat(connection.unwrap(PGConnection.class).getNotifications((int) TestCluster.TIMEOUT.toMillis()))
                    .hasSize(1);
        }
    }
}
