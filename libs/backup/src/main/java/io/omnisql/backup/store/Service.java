package io.omnisql.backup.store;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The checked settings of a store, as a service of OpenDAL with its options. They contain secrets. */
record Service(String scheme, Map<String, String> options) {
    /** A folder's objects are written here first, and then renamed. */
    static final String STAGING_FOLDER = ".staging";

    private static final Pattern BUCKET_URL = Pattern.compile("(s3|gs|azblob)://([A-Za-z0-9][\\w.-]*)(/[^?#]*)?");

    /** An {@code @} in the path may end a password that has a slash. The libraries' errors would show it. */
    private static final Pattern ENDPOINT =
            Pattern.compile("https?://(\\[[^\\s@?#/]+]|[^\\s@?#/:]+)(:\\d{0,5})?(/[^\\s@?#]*)?");

    /** Throws {@link IllegalArgumentException} if a setting is malformed or the credentials are missing. */
    static Service of(StoreSettings settings, Map<String, String> environment) {
        String location = settings.location();
        require(
                settings.authorityFile().isEmpty()
                        || (settings.isS3() && settings.endpoint().orElse("").startsWith("https://")),
                "an authority-file needs an s3:// location and an https:// endpoint");
        if (!location.contains("://") && !location.isBlank()) {
            Path root = Path.of(location).toAbsolutePath().normalize();
            String staging = root.resolve(STAGING_FOLDER).toString();
            return new Service("fs", Map.of("root", root.toString(), "atomic_write_dir", staging));
        }
        Matcher url = BUCKET_URL.matcher(location);
        require(
                url.matches(),
                "the location must be a folder, s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX");
        require(
                settings.endpoint().stream().allMatch(ENDPOINT.asMatchPredicate()),
                "the endpoint must be an http:// or https:// URL without credentials");
        Map<String, String> options = new HashMap<>();
        options.put("root", Objects.requireNonNullElse(url.group(3), "/"));
        options.put(url.group(1).equals("azblob") ? "container" : "bucket", url.group(2));
        settings.endpoint().ifPresent(endpoint -> options.put("endpoint", endpoint));
        StoreCredentials credentials = StoreCredentials.read(settings.credentialsFile(), environment);
        return switch (url.group(1)) {
            case "s3" -> s3(settings, credentials, options);
            case "gs" -> google(settings, credentials, options);
            default -> azure(settings, credentials, options);
        };
    }

    /** The AWS SDK reads the address and the keys. The other options let tests run OpenDAL, whose clouds they lack, against an S3 server. */
    private static Service s3(StoreSettings settings, StoreCredentials credentials, Map<String, String> options) {
        options.put("region", settings.region().orElse("us-east-1"));
        options.put("checksum_algorithm", "md5"); // Object Lock demands a checksum, and every S3 server knows this one.
        if (!settings.workloadIdentity()) {
            options.put(
                    "access_key_id",
                    required(credentials.get(StoreCredentials.AWS_KEY_ID), StoreCredentials.AWS_KEY_ID));
            options.put(
                    "secret_access_key",
                    required(credentials.get(StoreCredentials.AWS_SECRET), StoreCredentials.AWS_SECRET));
            credentials.get(StoreCredentials.AWS_TOKEN).ifPresent(token -> options.put("session_token", token));
            options.put("disable_config_load", "true");
            options.put("disable_ec2_metadata", "true");
        }
        return new Service("s3", options);
    }

    private static Service google(StoreSettings settings, StoreCredentials credentials, Map<String, String> options) {
        if (!settings.workloadIdentity()) {
            byte[] key = required(credentials.googleKey(), StoreCredentials.GOOGLE_KEY)
                    .getBytes(StandardCharsets.UTF_8);
            options.put("credential", Base64.getEncoder().encodeToString(key));
            options.put("disable_config_load", "true");
            options.put("disable_vm_metadata", "true");
        }
        return new Service("gcs", options);
    }

    private static Service azure(StoreSettings settings, StoreCredentials credentials, Map<String, String> options) {
        Optional<String> account = credentials.get(StoreCredentials.AZURE_ACCOUNT);
        account.ifPresent(name -> options.put("account_name", name));
        if (settings.endpoint().isEmpty()) {
            options.put(
                    "endpoint",
                    "https://" + required(account, StoreCredentials.AZURE_ACCOUNT) + ".blob.core.windows.net");
        }
        if (settings.workloadIdentity()) {
            return new Service("azblob", options);
        }
        Optional<String> token = credentials.get(StoreCredentials.AZURE_TOKEN);
        if (token.isPresent()) {
            options.put("sas_token", token.get().replaceFirst("^\\?", ""));
        } else { // With a key but no account, OpenDAL would go on to the metadata service.
            options.put("account_name", required(account, StoreCredentials.AZURE_ACCOUNT));
            options.put(
                    "account_key", required(credentials.get(StoreCredentials.AZURE_KEY), StoreCredentials.AZURE_KEY));
        }
        return new Service("azblob", options);
    }

    private static String required(Optional<String> value, String name) {
        return value.orElseThrow(() -> new IllegalArgumentException("the credentials lack " + name
                + "; set it in the credentials-file or the environment, or use workload-identity"));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** This service with an access token, so that OpenDAL looks for none. */
    Service withGoogleToken(String token) {
        var all = new HashMap<>(options);
        all.putAll(Map.of("token", token, "disable_config_load", "true", "disable_vm_metadata", "true"));
        return new Service(scheme, all);
    }

    Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    /** The root, if the store is a folder. */
    Optional<Path> folder() {
        return scheme.equals("fs") ? option("root").map(Path::of) : Optional.empty();
    }

    @Override
    public String toString() {
        return scheme;
    }
}
