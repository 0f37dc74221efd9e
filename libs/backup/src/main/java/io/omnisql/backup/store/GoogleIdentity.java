package io.omnisql.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The access token of a pod on GKE or of a machine on Compute Engine. OpenDAL would fetch one for each {@link OpenDalClient}, which is several
 * times a second during a restore, and it ignores {@code GCE_METADATA_HOST}. Google's auth library would replace only the one request, with
 * 5 MB of dependencies, and tells the status of a refusal only in the text of its error. Thread-safe.
 */
final class GoogleIdentity {
    private static final String PATH =
            "/computeMetadata/v1/instance/service-accounts/default/token?scopes=https://www.googleapis.com/auth/devstorage.read_write";
    private static final String ACTION = "get a token from the metadata server";
    private static final int SILENCE_MILLIS_MAX = 10_000;
    private static final int ANSWER_BYTES_MAX = 64 << 10;

    /** A change of the service account takes effect after this time. */
    private static final long REUSE_SECONDS_MAX = 60;

    private final StoreSettings settings;
    private final String host;
    private volatile String token = "";
    private long renewalNanos = System.nanoTime(); // Guarded by this.

    private GoogleIdentity(StoreSettings settings, String host) {
        this.settings = settings;
        this.host = host;
    }

    /** Empty unless the store needs the metadata server. A file with Application Default Credentials comes first; OpenDAL reads it. */
    static Optional<GoogleIdentity> of(StoreSettings settings, Map<String, String> environment) {
        String configuration =
                environment.getOrDefault("XDG_CONFIG_HOME", environment.getOrDefault("HOME", "") + "/.config");
        boolean isNeeded = settings.workloadIdentity()
                && settings.location().startsWith("gs://")
                && !environment.containsKey(StoreCredentials.GOOGLE_KEY_FILE)
                && !Files.exists(Path.of(configuration, "gcloud", "application_default_credentials.json"));
        String host = environment.getOrDefault("GCE_METADATA_HOST", "metadata.google.internal");
        return isNeeded ? Optional.of(new GoogleIdentity(settings, host)) : Optional.empty();
    }

    /** The token of the last renewal. Does not wait. */
    String token() {
        return token;
    }

    /** Asks the server after half of the token's lifetime at the latest. No caller returns before {@code onChange} has run for a new token. */
    synchronized void renewIfDue(Runnable onChange) throws StoreException {
        long now = System.nanoTime();
        if (now - renewalNanos < 0) {
            return;
        }
        JsonNode answer = fetch();
        String fetched = answer.path("access_token").asString("");
        if (fetched.isEmpty()) {
            throw Failures.of(settings, ACTION, "its answer has no token");
        }
        renewalNanos = now
                + TimeUnit.SECONDS.toNanos(Math.clamp(answer.path("expires_in").asLong(0) / 2, 0, REUSE_SECONDS_MAX));
        if (!fetched.equals(token)) {
            token = fetched;
            onChange.run();
        }
    }

    private JsonNode fetch() throws StoreException {
        int status;
        try {
            var request = (HttpURLConnection)
                    URI.create("http://" + host + PATH).toURL().openConnection(Proxy.NO_PROXY);
            request.setConnectTimeout(SILENCE_MILLIS_MAX);
            request.setReadTimeout(SILENCE_MILLIS_MAX);
            request.setInstanceFollowRedirects(false);
            request.setRequestProperty("Metadata-Flavor", "Google");
            status = request.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                try (InputStream in = request.getInputStream()) {
                    return JsonMapper.shared().readTree(in.readNBytes(ANSWER_BYTES_MAX));
                }
            }
            request.disconnect();
        } catch (JacksonException _) { // Its message may quote the token.
            throw Failures.of(settings, ACTION, "its answer is not JSON");
        } catch (IOException | IllegalArgumentException e) {
            throw Failures.of(settings, ACTION, StoreException.Kind.UNREACHABLE, e.toString());
        }
        throw Failures.of(settings, ACTION, "status: " + status);
    }
}
