package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encryption of all connections of a node: with clients, peers and the operator. The validation rules for these fields are on
 * {@link OmniSqlClusterSpec}, because here they would reject the default.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TlsSpec(
        @Default("Operator")
        @JsonPropertyDescription(
                "Operator: the operator issues and renews the certificates. Secret: the certificates are in your own Secret. Insecure: no encryption.")
        Mode mode,

        @Pattern("^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$")
        @JsonPropertyDescription(
                "Mode Secret: name of a Secret with tls.crt, tls.key and ca.crt, for example from cert-manager.")
        @Nullable
        String secretName,

        @Default("90")
        @Min(1)
        @Max(825)
        @JsonPropertyDescription(
                "Mode Operator: lifetime of a certificate. It is renewed when a third of the lifetime is left.")
        int certificateDays,

        @Default("1825")
        @Min(7)
        @Max(7300)
        @JsonPropertyDescription(
                "Mode Operator: lifetime of the certificate authority. It is replaced when a third of the lifetime is left.")
        int authorityDays,

        @Default("[]")
        @Size(max = 32)
        @JsonPropertyDescription(
                "Mode Operator: further host names in the certificate, such as that of a load balancer.")
        List<String> dnsNames,

        @Default("None")
        @JsonPropertyDescription(
                "None: clients need a password. Required: clients of the SQL port need a password and a certificate, and SQL over HTTP is not available.")
        ClientAuth clientAuth,

        @Pattern("^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$")
        @JsonPropertyDescription(
                "With clientAuth Required or postgresql.pgHba: name of your Secret whose ca.crt contains the authorities of the clients' certificates. Nodes load changes without a restart.")
        @Nullable
        String clientAuthoritySecretName) {

    /** Source of the certificates. */
    public enum Mode {
        /** The operator issues and renews them. */
        Operator,
        /** The user or another tool writes them into a Secret. */
        Secret,
        /** No certificates: connections are not encrypted. */
        Insecure
    }

    /** How clients authenticate. */
    public enum ClientAuth {
        /** With a password. */
        None,
        /** With a certificate and a password. */
        Required
    }

    /** Whether clients must present a certificate. */
    public boolean asksClients() {
        return clientAuth == ClientAuth.Required;
    }

    /** Whether connections are encrypted. */
    public boolean encrypted() {
        return mode != Mode.Insecure;
    }
}
