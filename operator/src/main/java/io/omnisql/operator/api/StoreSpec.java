package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** An object store with backups. No value may contain {@code $}, which Kubernetes and the node would take for a variable. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "has(self.credentialsSecretName) || self.workloadIdentity",
        message = "set credentialsSecretName or workloadIdentity")
@ValidationRule(
        value = "!self.location.startsWith('azblob:') || has(self.credentialsSecretName) || has(self.endpoint)",
        message =
                "Azure needs its account: set endpoint, or AZURE_STORAGE_ACCOUNT in the Secret of credentialsSecretName")
@ValidationRule(
        value =
                "!has(self.authoritySecretName) || (self.location.startsWith('s3:') && has(self.endpoint) && self.endpoint.startsWith('https:'))",
        message = "authoritySecretName needs an s3:// location and an https:// endpoint")
public record StoreSpec(
        @Required
        @Size(max = 500)
        @ValidationRule(
                value = "self.matches('" + LOCATION + "')",
                message =
                        "location must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX, with letters, digits and _.=/-")
        @JsonPropertyDescription(
                "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or azblob://CONTAINER/PREFIX. The bucket must exist.")
        String location,

        @Size(max = 500)
        @ValidationRule(
                value =
                        "self.matches('^https?://[A-Za-z0-9_.-]+(:[1-9][0-9]{0,4})?(/[A-Za-z0-9_./-]*)?$') && (self.find(':[0-9]+') == '' || int(self.find(':[0-9]+').substring(1)) < 65536)",
                message = "endpoint must be an http:// or https:// URL without credentials")
        @JsonPropertyDescription("URL of the store, if it is not the provider's own.")
        @Nullable
        String endpoint,

        @Pattern(SECRET_NAME)
        @JsonPropertyDescription(
                "Name of a Secret with the certificate authorities of an S3 endpoint in the key ca.crt. Nodes load changes without a restart. If missing: the public authorities.")
        @Nullable
        String authoritySecretName,

        @Pattern("^[A-Za-z0-9_-]{1,63}$")
        @JsonPropertyDescription("Region of an S3 bucket. If missing: us-east-1.")
        @Nullable
        String region,

        @Pattern(SECRET_NAME)
        @JsonPropertyDescription(
                "Name of a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, with GOOGLE_SERVICE_ACCOUNT_KEY, or with AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. Nodes load changes without a restart.")
        @Nullable
        String credentialsSecretName,

        @Default("false")
        @JsonPropertyDescription(
                "Whether the platform provides the credentials, for the ServiceAccount of the cluster. See spec.serviceAccount.")
        boolean workloadIdentity,

        @Default("true")
        @JsonPropertyDescription(
                "Whether the NetworkPolicies let the members connect to the store's port at any address. If false, list the store in networkPolicy.egress.")
        boolean allowEgress) {

    /** Key of the certificate authorities in their Secret. */
    public static final String AUTHORITIES = "ca.crt";

    /** The pattern of the name of a Secret. */
    static final String SECRET_NAME = "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$";

    /** The pattern of a location. */
    static final String LOCATION = "^(s3|gs|azblob)://[A-Za-z0-9][A-Za-z0-9_.-]*(/[A-Za-z0-9_.=/-]*)?$";

    /** The provider of a store. */
    public enum Provider {
        /** Amazon S3, or a server with its API. */
        S3,
        /** Google Cloud Storage. */
        GOOGLE,
        /** Azure Blob Storage. */
        AZURE
    }

    /** The folder for one group of a sharded database. */
    StoreSpec ofGroup(int number) {
        return at(location.replaceFirst("/*$", "/group-" + number));
    }

    /** Another location, with the same access. */
    StoreSpec at(String other) {
        return new StoreSpec(
                other, endpoint, authoritySecretName, region, credentialsSecretName, workloadIdentity, allowEgress);
    }

    /** The provider that the location names. */
    public Provider provider() {
        return location.startsWith("s3:") ? Provider.S3 : location.startsWith("gs:") ? Provider.GOOGLE : Provider.AZURE;
    }
}
