package io.omnisql.backup.archive;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import io.omnisql.base.file.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The age keys of an archive. Writing needs only recipients, the public keys; reading needs the identity of one of them. */
public final class Keys {
    /** Writes without encryption, and reads only what is not encrypted. */
    public static final Keys NONE = new Keys(List.of(), List.of());

    private static final String IDENTITY_PREFIX = "AGE-SECRET-KEY-1";

    private final List<String> recipients;
    private final List<String> identities;

    private Keys(List<String> recipients, List<String> identities) {
        this.recipients = recipients;
        this.identities = identities;
    }

    /** Takes keys as {@code age-keygen} writes them. Throws {@link IllegalArgumentException}, without the key, if one is malformed. */
    public static Keys of(List<String> recipients, Optional<Path> identityFile) {
        var keys = new Keys(
                recipients.stream().map(String::strip).toList(),
                identityFile.map(Keys::identities).orElse(List.of()));
        var _ = keys.writers();
        var _ = keys.readers();
        return keys;
    }

    private static List<String> identities(Path file) {
        try {
            List<String> found = TextFile.read(file)
                    .lines()
                    .map(String::strip)
                    .filter(line -> line.startsWith(IDENTITY_PREFIX))
                    .toList();
            if (found.isEmpty()) {
                throw new IllegalArgumentException(file + " has no line that begins with " + IDENTITY_PREFIX);
            }
            return found;
        } catch (IOException e) {
            throw new IllegalArgumentException("the age identity cannot be read: " + e, e);
        }
    }

    /** Whether new objects are encrypted. */
    public boolean encrypts() {
        return !recipients.isEmpty();
    }

    /** Whether there is an identity to read encrypted objects with. */
    public boolean decrypts() {
        return !identities.isEmpty();
    }

    OutputStream encrypting(OutputStream out) throws IOException {
        try {
            return Channels.newOutputStream(
                    new StandardEncryptingChannelFactory().newEncryptingChannel(Channels.newChannel(out), writers()));
        } catch (GeneralSecurityException e) {
            throw new IOException("The encryption has failed: " + e, e);
        }
    }

    InputStream decrypting(String key, InputStream in) throws IOException {
        if (!decrypts()) {
            throw new DamagedObject(key, "is encrypted; name the file with its age identity");
        }
        try {
            return Channels.newInputStream(
                    new StandardDecryptingChannelFactory().newDecryptingChannel(Channels.newChannel(in), readers()));
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new DamagedObject(key, "is damaged, or is encrypted for another age identity: " + e.getMessage());
        }
    }

    private List<RecipientStanzaWriter> writers() {
        List<RecipientStanzaWriter> writers = new ArrayList<>();
        for (String recipient : recipients) {
            try {
                writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(recipient));
            } catch (GeneralSecurityException | RuntimeException _) {
                throw new IllegalArgumentException("an age recipient must be a public key that begins with age1");
            }
        }
        return writers;
    }

    private List<RecipientStanzaReader> readers() {
        List<RecipientStanzaReader> readers = new ArrayList<>();
        for (String identity : identities) {
            try {
                readers.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(identity));
            } catch (GeneralSecurityException | RuntimeException _) {
                throw new IllegalArgumentException("an age identity is malformed");
            }
        }
        return readers;
    }
}
