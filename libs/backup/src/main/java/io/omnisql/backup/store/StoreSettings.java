package io.omnisql.backup.store;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a store is, and how to log in.
 *
 * @param location a folder, {@code s3://BUCKET/PREFIX}, {@code gs://BUCKET/PREFIX} or {@code azblob://CONTAINER/PREFIX}
 * @param endpoint the URL of the service, if it is not the provider's own
 * @param region of an S3 bucket
 * @param credentialsFile a file with lines {@code NAME=value}, a folder with one file for each name, or the key of a Google service
 *     account; if missing, the names are those of environment variables
 * @param workloadIdentity whether the platform provides the credentials. Only then is its metadata service asked
 * @param authorityFile the certificate authorities of an S3 endpoint, in PEM; if missing, the public ones are trusted
 */
public record StoreSettings(
        String location,
        Optional<String> endpoint,
        Optional<String> region,
        Optional<Path> credentialsFile,
        boolean workloadIdentity,
        Optional<Path> authorityFile) {

    /** A location that needs no other setting, such as a folder. */
    public static StoreSettings of(String location) {
        return new StoreSettings(
                location, Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty());
    }

    boolean isS3() {
        return location.startsWith("s3://");
    }

    /** Throws {@link IllegalArgumentException} if a value is malformed or the credentials are missing. It does not contact the store. */
    public void check() {
        var _ = Service.of(this, System.getenv());
        var _ = authorityFile.map(Authorities::read);
    }
}
