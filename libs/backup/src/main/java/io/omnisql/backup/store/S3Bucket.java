package io.omnisql.backup.store;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.S3Response;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects below a prefix of a bucket, through one client of the AWS SDK. Each request runs within {@link #start}, and is sent once. */
final class S3Bucket implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 128;

    /** The largest object of an archive is a WAL segment of 16 MiB with its log indexes. */
    private static final int OBJECT_BYTES_MAX = 64 << 20;

    private final Access access;
    private final String name;
    private final String root;
    private final CancellableHttp http;
    private final AwsCredentialsProvider identity;
    private final S3Client client;

    /** The settings with the current content of their files. */
    record Access(Service service, Optional<Authorities> authorities) {}

    /** A part of a listing. The names of folders end with a slash. {@code next} is missing in the last part. */
    record Page(List<String> names, @Nullable String next) {}

    /** Throws {@link IllegalArgumentException} if the endpoint is malformed. */
    S3Bucket(Access access, Map<String, String> environment) {
        Service service = access.service();
        this.access = access;
        this.name = service.option("bucket").orElseThrow();
        this.root = (service.option("root").orElseThrow() + "/")
                .replaceAll("/+", "/")
                .substring(1);
        var builder = S3Client.builder();
        Optional<S3Endpoint> endpoint = S3Endpoint.of(service);
        endpoint.ifPresent(known -> known.configure(builder, name));
        boolean hasKeys = service.option("access_key_id").isPresent();
        var connections = Apache5HttpClient.builder()
                .maxConnections(CONNECTIONS_MAX)
                .connectionTimeout(Deadline.SMALL_REQUEST)
                .socketTimeout(Duration.ZERO) // The caller has a deadline.
                .expectContinueEnabled(false);
        access.authorities().ifPresent(trusted -> connections.tlsTrustManagersProvider(trusted::trustManagers));
        if (hasKeys && access.authorities().isEmpty()) { // The other stores follow the SDK's own rules for proxies.
            ProxyVariables.configure(connections, endpoint.orElseThrow(), environment);
        }
        this.identity = AwsIdentity.of(service, environment);
        this.http = new CancellableHttp(connections.build());
        try {
            this.client = builder.httpClient(http)
                    .credentialsProvider(identity)
                    .region(Region.of(service.option("region").orElseThrow()))
                    .defaultsMode(DefaultsMode.STANDARD) // AUTO, from the environment, would ask the metadata service.
                    .overrideConfiguration(overrides(hasKeys))
                    // Many servers lack Amazon's newer checksums and encodings.
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                    .serviceConfiguration(s3 -> s3.pathStyleAccessEnabled(true)
                            .chunkedEncodingEnabled(false)
                            .expectContinueEnabled(false))
                    .build();
        } catch (RuntimeException e) {
            http.close();
            throw e;
        }
    }

    private static ClientOverrideConfiguration overrides(boolean hasKeys) {
        var overrides = ClientOverrideConfiguration.builder().retryStrategy(AwsRetryStrategy.doNotRetry());
        if (hasKeys) { // The files in ~/.aws may be meant for other programs.
            overrides.defaultProfileFile(ProfileFile.aggregator().build());
        }
        return overrides.build();
    }

    Access access() {
        return access;
    }

    /** The result fails with {@link NoCredentials}, or with an exception of the SDK. */
    <T> CompletableFuture<T> start(Function<S3Bucket, T> request) {
        return http.start(() -> {
            try {
                var _ = identity.resolveCredentials(); // The SDK caches them.
            } catch (RuntimeException e) {
                throw new NoCredentials(e);
            }
            return request.apply(this);
        });
    }

    /** Keeps a token service's answer, such as 404, from being taken for that of the store. */
    static final class NoCredentials extends RuntimeException {
        private static final long serialVersionUID = 1;

        private NoCredentials(RuntimeException cause) {
            super("the platform has provided no credentials: " + cause.getMessage(), cause);
        }
    }

    /** Object Lock demands the checksum. */
    S3Response put(String key, byte[] content) {
        return client.putObject(
                request -> request.bucket(name).key(root + key).contentMD5(Md5Utils.md5AsBase64(content)),
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(content), content.length, "application/octet-stream"));
    }

    byte[] get(String key) {
        try (var in = client.getObject(request -> request.bucket(name).key(root + key))) {
            Long announced = in.response().contentLength();
            byte[] content;
            if (announced == null || announced > OBJECT_BYTES_MAX) {
                content = in.readNBytes(OBJECT_BYTES_MAX);
            } else { // This needs half of the memory.
                content = new byte[announced.intValue()];
                new DataInputStream(in).readFully(content);
            }
            if (in.read() >= 0) {
                in.abort();
                throw new IllegalStateException("the object is larger than any of an archive");
            }
            return content;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Instant storedAt(String key) {
        return client.headObject(request -> request.bucket(name).key(root + key))
                .lastModified();
    }

    Page list(String folder, @Nullable String from) {
        String prefix = root + folder;
        ListObjectsV2Response page = client.listObjectsV2(
                request -> request.bucket(name).prefix(prefix).delimiter("/").continuationToken(from));
        List<String> names = Stream.concat(
                        page.contents().stream().map(S3Object::key),
                        page.commonPrefixes().stream().map(CommonPrefix::prefix))
                .map(key -> key.substring(prefix.length()))
                .filter(rest -> !rest.isEmpty())
                .toList();
        String next = Objects.requireNonNullElse(page.nextContinuationToken(), "");
        boolean hasMore = Objects.requireNonNullElse(page.isTruncated(), !next.isEmpty());
        if (hasMore && (next.isEmpty() || next.equals(from))) {
            throw new IllegalStateException("the listing is incomplete and cannot be continued");
        }
        return new Page(names, hasMore ? next : null);
    }

    S3Response delete(String key) {
        return client.deleteObject(request -> request.bucket(name).key(root + key));
    }

    @Override
    public void close() {
        client.close();
        http.close();
    }
}
