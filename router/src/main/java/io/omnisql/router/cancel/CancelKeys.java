package io.omnisql.router.cancel;

import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Keys that every router recognises, so that a stranger's requests cause no work in the groups. Thread-safe. */
final class CancelKeys {
    /** These bits of the process id are a MAC of the other 43 bits of the key, which are random. */
    private static final int SIGNATURE = (1 << 20) - 1;

    private static final int CHANNEL_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKeySpec secret;

    CancelKeys(RouterSecret secret) {
        this.secret = new SecretKeySpec(secret.text().getBytes(StandardCharsets.UTF_8), "HmacSHA256");
    }

    CancelKey next() {
        return signed(new CancelKey(RANDOM.nextInt(SIGNATURE + 1, Integer.MAX_VALUE), RANDOM.nextInt()));
    }

    boolean isGenuine(CancelKey key) {
        return signed(key).equals(key);
    }

    /** The channel for notifications with keys. Any role could listen to it, but only routers know its name. */
    String channel() {
        return "omnisql_cancel_" + HexFormat.of().formatHex(mac("cancel channel"), 0, CHANNEL_BYTES);
    }

    private CancelKey signed(CancelKey key) {
        int random = key.processId() & ~SIGNATURE;
        int signature = ByteBuffer.wrap(mac("cancel key " + random + " " + key.secret()))
                .getInt();
        return new CancelKey(random | (signature & SIGNATURE), key.secret());
    }

    private byte[] mac(String text) {
        try {
            var mac = Mac.getInstance(secret.getAlgorithm());
            mac.init(secret);
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every JDK has HMAC-SHA-256", e);
        }
    }
}
