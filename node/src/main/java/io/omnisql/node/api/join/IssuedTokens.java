package io.omnisql.node.api.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.admin.join.JoinToken;
import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The join tokens of this member. Only the member that has issued a token accepts it, so a single use needs no consensus. The file has
 * digests instead of secrets, and is read for each call: deleting it revokes all tokens. Thread-safe.
 */
final class IssuedTokens {
    static final int TOKENS_MAX = 100;

    private final Path file;

    /** Whether a token admits a machine. */
    enum Verdict {
        VALID,
        UNKNOWN,
        USED,
        EXPIRED
    }

    record Entry(
            String digest,
            long expiresEpochSeconds,
            @Nullable String attemptDigest) {
        boolean hasExpired(Instant now) {
            return now.getEpochSecond() >= expiresEpochSeconds;
        }

        Verdict verdict(@Nullable UUID attempt, Instant now) {
            if (attemptDigest != null && (attempt == null || !attemptDigest.equals(sha256(attempt.toString())))) {
                return Verdict.USED;
            }
            return hasExpired(now) ? Verdict.EXPIRED : Verdict.VALID;
        }
    }

    IssuedTokens(Path file) {
        this.file = file;
    }

    /** Stores a token durably. Returns false if there are too many that have not expired. */
    synchronized boolean add(JoinToken token, Instant expires, Instant now) throws IOException {
        List<Entry> entries = read();
        // Expired tokens stay while there is room, so that a refusal can name its reason.
        if (entries.size() >= TOKENS_MAX && !entries.removeIf(entry -> entry.hasExpired(now))) {
            return false;
        }
        entries.add(new Entry(sha256(token.text()), expires.getEpochSecond(), null));
        DurableFile.write(file, Json.write(entries));
        return true;
    }

    /** Changes nothing. A used token stays valid for the attempt that has used it, whose answer may have been lost. */
    synchronized Verdict check(JoinToken token, @Nullable UUID attempt, Instant now) throws IOException {
        String digest = sha256(token.text());
        return read().stream()
                .filter(entry -> entry.digest.equals(digest))
                .findFirst()
                .map(entry -> entry.verdict(attempt, now))
                .orElse(Verdict.UNKNOWN);
    }

    /** Like {@link #check}, and durably binds a valid token to this attempt. */
    synchronized Verdict use(JoinToken token, UUID attempt, Instant now) throws IOException {
        Verdict verdict = check(token, attempt, now);
        if (verdict == Verdict.VALID) {
            String digest = sha256(token.text());
            List<Entry> entries = read();
            entries.replaceAll(entry -> entry.digest.equals(digest)
                    ? new Entry(digest, entry.expiresEpochSeconds, sha256(attempt.toString()))
                    : entry);
            DurableFile.write(file, Json.write(entries));
        }
        return verdict;
    }

    private List<Entry> read() throws IOException {
        return new ArrayList<>(
                Files.exists(file) ? List.of(Json.read(Files.readAllBytes(file), Entry[].class)) : List.of());
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
