package io.omnisql.backup.store;

import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;

/** Chooses where the AWS SDK gets its credentials. */
final class AwsIdentity {
    private AwsIdentity() {}

    /** The keys of the service, or else the identity that the platform provides. */
    static AwsCredentialsProvider of(Service service, Map<String, String> environment) {
        return service.option("access_key_id").map(id -> ofKeys(service, id)).orElseGet(() -> ofPlatform(environment));
    }

    private static AwsCredentialsProvider ofKeys(Service service, String id) {
        String secret = service.option("secret_access_key").orElseThrow();
        return StaticCredentialsProvider.create(service.option("session_token")
                .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
                .orElseGet(() -> AwsBasicCredentials.create(id, secret)));
    }

    /** After one failure of a pod's token service, the SDK's default chain would use the machine's role from then on. */
    private static AwsCredentialsProvider ofPlatform(Map<String, String> environment) {
        boolean hasKeys = environment.containsKey(StoreCredentials.AWS_KEY_ID);
        if (!hasKeys && environment.containsKey("AWS_WEB_IDENTITY_TOKEN_FILE")) {
            return WebIdentityTokenFileCredentialsProvider.create();
        }
        if (!hasKeys && environment.containsKey("AWS_CONTAINER_CREDENTIALS_FULL_URI")) {
            return ContainerCredentialsProvider.builder().build();
        }
        return DefaultCredentialsProvider.builder().build();
    }
}
