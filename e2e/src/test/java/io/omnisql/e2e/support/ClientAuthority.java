package io.omnisql.e2e.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A certificate authority for clients with one client certificate, created with the JDK's keytool. */
public final class ClientAuthority implements AutoCloseable {
    /** The password of the key stores, which are used only by tests. */
    static final String PASSWORD = "changeit";

    /** The alias that the driver expects. */
    private static final String CLIENT = "user";

    private final String name;
    private final Path folder;

    private ClientAuthority(String name, Path folder) {
        this.name = name;
        this.folder = folder;
    }

    /** Creates the authority and the client certificate. */
    public static ClientAuthority make(String name) throws IOException, InterruptedException {
        var made = new ClientAuthority(name, Files.createTempDirectory("omnisql-clients-"));
        made.keytool("-genkeypair", "-alias", "authority", "-dname", "CN=" + name, "-ext", "bc:c=ca:true");
        made.keytool("-exportcert", "-alias", "authority", "-rfc", "-file", made.file("authority.crt"));
        made.keytool("-genkeypair", "-alias", CLIENT, "-dname", "CN=client of " + name);
        made.keytool("-certreq", "-alias", CLIENT, "-file", made.file("client.csr"));
        made.keytool(
                "-gencert",
                "-alias",
                "authority",
                "-infile",
                made.file("client.csr"),
                "-rfc",
                "-outfile",
                made.file("client.crt"),
                "-ext",
                "eku=clientAuth");
        made.keytool("-importcert", "-alias", CLIENT, "-noprompt", "-file", made.file("client.crt"));
        return made;
    }

    /** Returns a new certificate of the authority in PEM, with the same key, like cert-manager with {@code rotationPolicy: Never}. */
    public String renewedCertificate() throws IOException, InterruptedException {
        keytool("-selfcert", "-alias", "authority", "-validity", "4", "-ext", "bc:c=ca:true");
        keytool("-exportcert", "-alias", "authority", "-rfc", "-file", file("renewed.crt"));
        return Files.readString(folder.resolve("renewed.crt"));
    }

    private void keytool(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-keystore", file("store.p12"), "-storetype", "PKCS12", "-storepass", PASSWORD));
        if (command.contains("-genkeypair")) {
            command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-validity", "2"));
        }
        Commands.run(command);
    }

    private String file(String file) {
        return folder.resolve(file).toString();
    }

    /** Returns the authority's certificate in PEM. */
    public String certificate() throws IOException {
        return Files.readString(folder.resolve("authority.crt"));
    }

    /** Returns the file with the client's certificate and key for the driver. */
    Path store() {
        return folder.resolve("store.p12");
    }

    @Override
    public String toString() {
        return name;
    }

    /** Deletes the folder. */
    @Override
    public void close() throws IOException {
        try (var files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
