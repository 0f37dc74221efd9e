package io.omnisql.backup.store;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.endpoints.Endpoint;
import software.amazon.awssdk.endpoints.EndpointUrl;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * The address of an S3 server. It bypasses the SDK's rules for endpoints, which refuse an underscore in a host or a region, and let
 * variables such as {@code AWS_ENDPOINT_URL} send the backups to another server.
 *
 * @param port -1 for that of the scheme
 * @param path empty, or beginning with a slash
 */
record S3Endpoint(String scheme, String host, int port, String path) {
    private static final Pattern URL = Pattern.compile("(https?)://(\\[[^]/]+]|[^:/]+)(?::(\\d{1,5})?)?(/.*?)??/*");

    /** The SDK needs a well-formed default, but sends nothing to it. */
    private static final URI UNUSED = URI.create("https://unused.invalid");

    /** Empty if the platform chooses the server of AWS, as it chooses the credentials. Throws {@link IllegalArgumentException} if malformed. */
    static Optional<S3Endpoint> of(Service service) {
        String bucket = service.option("bucket").orElseThrow();
        String region = service.option("region").orElseThrow();
        return service.option("endpoint")
                .map(url -> url.replace("//" + bucket + ".", "//")) // The bucket goes into the path.
                .filter(url -> !url.matches("https://s3\\.amazonaws\\.com/?"))
                .or(() -> service.option("access_key_id").map(_ -> "https://s3." + region + ".amazonaws.com"))
                .map(S3Endpoint::parse);
    }

    private static S3Endpoint parse(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new IllegalArgumentException("the endpoint or the region is malformed");
        }
        return new S3Endpoint(
                parts.group(1),
                parts.group(2).toLowerCase(Locale.ROOT),
                parts.group(3) == null ? -1 : Integer.parseInt(parts.group(3)),
                parts.group(4) == null ? "" : parts.group(4));
    }

    /** Sends all requests of this client to a bucket at this server. */
    void configure(S3ClientBuilder client, String bucket) {
        Endpoint endpoint = Endpoint.builder()
                .endpointUrl(EndpointUrl.fromComponents(scheme, host, port, path + "/" + bucket))
                .build();
        client.endpointOverride(UNUSED).endpointProvider(_ -> CompletableFuture.completedFuture(endpoint));
    }
}
