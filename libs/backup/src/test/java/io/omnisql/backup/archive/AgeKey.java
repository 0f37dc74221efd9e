package io.omnisql.backup.archive;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;

/** A new age key for a test. */
public record AgeKey(String recipient, Path identityFile) {

    /** Generates a key, and writes its identity to this file. */
    public static AgeKey generate(Path identityFile) throws IOException {
        try {
            KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
            String identity = new String(pair.getPrivate().getEncoded(), StandardCharsets.US_ASCII);
            Files.writeString(identityFile, "# a comment\n" + identity + "\n");
            return new AgeKey(new String(pair.getPublic().getEncoded(), StandardCharsets.US_ASCII), identityFile);
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    /** The keys that write and read with it. */
    public Keys keys() {
        return Keys.of(List.of(recipient), Optional.of(identityFile));
    }
}
