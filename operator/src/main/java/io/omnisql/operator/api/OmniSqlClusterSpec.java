package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import io.omnisql.base.settings.PostgresVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a cluster. The schema defines defaults and bounds. The API server applies them, so the operator always receives
 * a complete and valid spec.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value =
                "(self.tls.mode == 'Insecure') == (oldSelf.tls.mode == 'Insecure') || (self.hibernate && oldSelf.hibernate)",
        message =
                "nodes with and without encryption cannot communicate: set hibernate to true before you change tls.mode from or to Insecure")
@ValidationRule(
        value = "(self.tls.mode == 'Secret') == has(self.tls.secretName)",
        message = "tls.secretName is required with tls.mode Secret and not allowed with the other modes")
@ValidationRule(
        value =
                "(self.tls.clientAuth == 'Required') == has(self.tls.clientAuthoritySecretName) || (has(self.tls.clientAuthoritySecretName) && has(self.postgresql.pgHba))",
        message =
                "tls.clientAuthoritySecretName is required with tls.clientAuth Required and not allowed with None, unless postgresql.pgHba is set")
@ValidationRule(
        value = "has(self.tls.clientAuthoritySecretName) || " + OmniSqlClusterSpec.PostgreSql.NO_CERTIFICATE_RULE,
        message = "a rule of postgresql.pgHba with a client certificate needs tls.clientAuthoritySecretName")
@ValidationRule(
        value = "!has(self.postgresql.pgHba) || !self.pooler.enabled",
        message = "pooler cannot be used with postgresql.pgHba: the rules would not see its clients")
@ValidationRule(
        value = "!has(self.tls.clientAuthoritySecretName) || self.tls.mode != 'Insecure'",
        message = "client certificates need encryption: tls.mode must not be Insecure")
@ValidationRule(
        value = "self.tls.authorityDays >= 3 * self.tls.certificateDays",
        message = "tls.authorityDays must be at least three times tls.certificateDays")
@ValidationRule(
        value = "self.roles.all(r, r.name != self.postgresql.owner || r.ensure == 'present')",
        message = "roles must not drop postgresql.owner")
@ValidationRule(
        value =
                "!self.superuser.enabled || (self.postgresql.owner != 'postgres' && self.roles.all(r, r.name != 'postgres'))",
        message = "the superuser is called postgres: postgresql.owner and roles must not use this name")
@ValidationRule(
        value = "self.tls.clientAuth == 'None' || (!self.pooler.enabled && size(self.monitoring.queries) == 0)",
        message =
                "pooler and monitoring.queries cannot be used with tls.clientAuth Required: they have no client certificate")
@ValidationRule(
        value = "!has(self.fencedOrdinal) || self.fencedOrdinal < self.replicas",
        message = "fencedOrdinal must be less than replicas")
@ValidationRule(
        value = OmniSqlClusterSpec.PostgreSql.ONE_IMAGE,
        message = "set either postgresql.version or images.postgres, unless the version is a major one")
@ValidationRule(
        value =
                "!has(self.bootstrap) || !has(self.bootstrap.fromImport) || self.bootstrap.fromImport.database == 'omnisql' || self.databases.exists(d, d.name == self.bootstrap.fromImport.database && d.ensure == 'present')",
        message = "bootstrap.fromImport.database must be omnisql or one of databases")
@ValidationRule(
        value =
                "!has(self.bootstrap) || !has(self.bootstrap.fromImport) || self.tls.clientAuth == 'None' || has(self.bootstrap.fromImport.clientCertificateSecretName)",
        message = "bootstrap.fromImport needs clientCertificateSecretName with tls.clientAuth Required")
@ValidationRule(
        value = OmniSqlClusterSpec.NO_GATEWAYS + " || !self.pooler.enabled",
        message = "gateways have no pooler: set pooler.enabled to false, or gateway.replicas to 0")
@ValidationRule(
        value =
                OmniSqlClusterSpec.NO_GATEWAYS
                        + " || !has(self.bootstrap) || !has(self.bootstrap.fromBackup) || !has(self.bootstrap.fromBackup.standby) || self.bootstrap.fromBackup.standby.promote",
        message = "gateways cannot serve a standby cluster: set gateway.replicas to 0 until you set standby.promote")
public record OmniSqlClusterSpec(
        @SpecReplicas
        @Default("3")
        @Min(1)
        @Max(9)
        @ValidationRule(
                value = "self % 2 == 1",
                message = "replicas must be odd (1, 3, 5, 7 or 9): an even member adds no tolerance of failures")
        @JsonPropertyDescription(
                "Number of members. Members vote in the replication protocol; read replicas do not count.")
        int replicas,

        @Default("{}") @JsonPropertyDescription("Container images. Default: the images of the operator's release.")
        Images images,

        @Default("false")
        @JsonPropertyDescription(
                "Stops all changes by the operator, except the renewal of certificates and updates of the status.")
        boolean paused,

        @Default("false") @JsonPropertyDescription("Stops all pods. The volumes of the members stay.")
        boolean hibernate,

        @Min(0)
        @Max(8)
        @JsonPropertyDescription(
                "Stops node and PostgreSQL in the pod with this ordinal, so that you can inspect its files. Meanwhile the operator does not scale, update or repair the members.")
        @Nullable
        Integer fencedOrdinal,

        @Required @JsonPropertyDescription("Volumes of the nodes.")
        StorageSpec storage,

        @Default("{}") @JsonPropertyDescription("PostgreSQL on each node.")
        PostgreSql postgresql,

        @Default("[]")
        @Size(max = 50)
        @JsonPropertyDescription(
                "Database roles. The first role may be listed too. Roles that are not in this list stay as they are.")
        List<RoleSpec> roles,

        @Default("[]")
        @Size(max = 50)
        @JsonPropertyDescription(
                "Schemas of the database omnisql and their owners. Schemas that are not in this list stay as they are.")
        List<SchemaSpec> schemas,

        @Default("[]")
        @Size(max = 50)
        @JsonPropertyDescription(
                "Databases with their owners and extensions. List omnisql to give it extensions. Databases that are not in this list stay as they are.")
        List<DatabaseSpec> databases,

        @Default("{}") @JsonPropertyDescription("The superuser postgres, which exists only on request.")
        SuperuserSpec superuser,

        @Default("{}")
        @JsonPropertyDescription("Connection pooling. After a change the pods are replaced one at a time.")
        PoolerSpec pooler,

        @Default("{}") @JsonPropertyDescription("Replication protocol and default read level.")
        Consensus consensus,

        @Default("{}") @JsonPropertyDescription("Read replicas: nodes that answer reads but never vote.")
        ReadersSpec readers,

        @JsonPropertyDescription(
                "Gateways behind the Service NAME. Their clients keep their connections when a member stops. If missing: none.")
        @Nullable
        GatewaySpec gateway,

        @Default("{}")
        @JsonPropertyDescription("Resource requests of both containers. The memory limit equals the request.")
        Resources resources,

        @Default("{}") @JsonPropertyDescription("Scheduling rules for the pods.")
        SchedulingSpec scheduling,

        @Default("{}")
        @ValidationRule(
                value = "self == oldSelf",
                message = "podUser cannot be changed: it owns the files on the volumes")
        @JsonPropertyDescription("The user of all containers.")
        PodUser podUser,

        @Default("{}") @JsonPropertyDescription("Network access to the nodes.")
        NetworkAccess networkPolicy,

        @Default("{}") @JsonPropertyDescription("Services for clients.")
        Services services,

        @Default("{}") @JsonPropertyDescription("Encryption of all connections of a node.")
        TlsSpec tls,

        @Default("{}") @JsonPropertyDescription("Limit for evictions of pods.")
        DisruptionBudget podDisruptionBudget,

        @Default("{}") @JsonPropertyDescription("Replacement of pods after a change of the spec.")
        Rollout rollout,

        @Default("{}")
        @JsonPropertyDescription("Automatic replacement of lost members, and recovery after the loss of the quorum.")
        Recovery recovery,

        @Default("{}") @JsonPropertyDescription("Logs of the nodes.")
        Logging logging,

        @Default("{}")
        @ValidationRule(
                value =
                        "!has(self.prometheusRule) || !self.prometheusRule.enabled || (has(self.podMonitor) && self.podMonitor.enabled)",
                message = "prometheusRule needs podMonitor: the alerts use labels that the PodMonitor sets")
        @JsonPropertyDescription("Objects for the Prometheus operator, and your own metrics.")
        MonitoringSpec monitoring,

        @JsonPropertyDescription(
                "Backups to an object store. After a change the members' pods are replaced one at a time.")
        @Nullable
        BackupSpec backup,

        @JsonPropertyDescription("The data with which a new cluster begins. If missing: an empty database.") @Nullable
        BootstrapSpec bootstrap,

        @JsonPropertyDescription("The ServiceAccount of the nodes, which has the name of the cluster.") @Nullable
        ServiceAccountSpec serviceAccount,

        @JsonPropertyDescription(
                "Labels and annotations for all pods. After a change the pods are replaced one at a time.")
        @Nullable
        MetadataSpec podMetadata,

        @JsonPropertyDescription(
                "Labels and annotations for the Secret NAME-app alone, such as those of a tool that copies it.")
        @Nullable
        MetadataSpec appSecretMetadata,

        @JsonPropertyDescription(
                "Sidecars, volumes and variables for members and read replicas. After a change the pods are replaced one at a time.")
        @Nullable
        PodAdditions podAdditions) {

    /** Whether the spec wants no gateways, for validation rules. */
    static final String NO_GATEWAYS = "!has(self.gateway) || self.gateway.replicas == 0";

    /** The restore with which the cluster begins. */
    public Optional<BootstrapSpec.FromBackup> fromBackup() {
        return Optional.ofNullable(bootstrap).map(BootstrapSpec::fromBackup);
    }

    /** The import with which the cluster begins. */
    public Optional<BootstrapSpec.FromImport> fromImport() {
        return Optional.ofNullable(bootstrap).map(BootstrapSpec::fromImport);
    }

    /** The name of the user's Secret with the password of the first role. */
    public Optional<String> ownerSecretName() {
        return roles.stream()
                .filter(role -> role.name().equals(postgresql.owner()))
                .findFirst()
                .map(RoleSpec::passwordSecretName);
    }

    /** Container images. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Images(
            @JsonPropertyDescription("Image of the node.") @Nullable
            String node,

            @JsonPropertyDescription("Image of PostgreSQL.") @Nullable
            String postgres,

            @Default("IfNotPresent") PullPolicy pullPolicy,

            @JsonPropertyDescription("Name of the Secret for the image registry.") @Nullable
            String pullSecret) {
        /** When an image is pulled; the names are those of Kubernetes. */
        public enum PullPolicy {
            /** Before every start. */
            Always,
            /** Only if the machine does not have it. */
            IfNotPresent,
            /** Never. */
            Never
        }
    }

    /** Settings of PostgreSQL. */
    public record PostgreSql(
            @Default("app")
            @Pattern("^[a-z_][a-z0-9_-]{0,62}$")
            @ValidationRule(value = "self == oldSelf", message = "owner cannot be changed after creation")
            @ValidationRule(
                    value =
                            "self != 'omnisql' && self != 'omnisql_system' && self != 'omnisql_metrics' && !self.startsWith('pg_')",
                    message = "owner must not be a name that OmniSQL or PostgreSQL reserves")
            @JsonPropertyDescription("First database role. Its password is in the Secret NAME-app.")
            String owner,

            @Size(max = 8)
            @ValidationRule(
                    value = "self.matches('^(17|18|19)([.][0-9]{1,3})?$')",
                    message = "version must be '17', '18' or '19', or a minor version such as '17.6'")
            @JsonPropertyDescription(
                    "Version of PostgreSQL: a major one such as '18', or a minor one, which replaces the tag of the operator's PostgreSQL image. A higher major version upgrades a cluster in place, with a pause. If missing: 17.")
            @Nullable
            String version,

            @Default("{}")
            @ValidationRule(
                    value = PREFIXES_ARE_LIBRARIES,
                    message =
                            "only these of PostgreSQL's parameters with a dot can be set: those of pg_stat_statements and of shared_preload_libraries")
            @ValidationRule(
                    value =
                            "!('shared_preload_libraries' in self) || self['shared_preload_libraries'].matches(r'^([\\w-]+( *, *[\\w-]+)*)?$')",
                    message = "shared_preload_libraries must be names of libraries, separated by commas")
            @JsonPropertyDescription(
                    "Parameters of PostgreSQL. A running node checks a change first. If it needs a restart, the pods are replaced one at a time, the leader last.")
            Map<String, String> parameters,

            @Size(min = 1, max = 100)
            @JsonInclude(JsonInclude.Include.NON_NULL)
            @JsonPropertyDescription(
                    "Rules of pg_hba.conf, such as 'hostssl omnisql app 10.0.0.0/8 scram-sha-256'. A client that matches none is refused. If missing: every role logs in by password.")
            @Nullable
            List<String> pgHba,

            @JsonInclude(JsonInclude.Include.NON_NULL)
            @JsonPropertyDescription(
                    "Whether UNLOGGED tables and sequences stay unlogged. Each change of the leader then empties them. If missing: they are logged.")
            @Nullable
            Boolean allowUnlogged,

            @JsonInclude(JsonInclude.Include.NON_NULL)
            @JsonPropertyDescription(
                    "Whether a major upgrade may keep the old lexemes in columns for text search that it cannot compute again. If missing: it is refused.")
            @Nullable
            Boolean keepLexemes) {
        /** Whether at most one field names PostgreSQL's image, for an object with the fields postgresql and images. */
        static final String ONE_IMAGE =
                "!has(self.postgresql.version) || !self.postgresql.version.contains('.') || !has(self.images.postgres)";

        /** Whether no rule needs a client certificate, for an object with the field postgresql. */
        static final String NO_CERTIFICATE_RULE =
                "!has(self.postgresql.pgHba) || self.postgresql.pgHba.all(r, !r.matches('cert(=verify-[a-z]+)?$'))";

        /**
         * Whether each LIBRARY is pg_stat_statements or preloaded. Some, such as pg_cron, omit their pg_. The list of libraries is not searched
         * for each key, which would exceed the cost that the API server allows.
         */
        private static final String PREFIXES_ARE_LIBRARIES = """
                sets.contains(['pg_stat_statements'] + ('shared_preload_libraries' in self \
                ? self['shared_preload_libraries'].replace(' ', '').split(',', 100) \
                + self['shared_preload_libraries'].replace(' ', '').replace('pg_', '').split(',', 100) : []), \
                self.map(k, k.contains('.'), k.find('^[^.]+')))""";

        /** The major version, also if the spec names a minor one or none. */
        public PostgresVersion majorVersion() {
            return version == null ? PostgresVersion.DEFAULT : PostgresVersion.parse(version.replaceFirst("\\..*", ""));
        }
    }

    /** Settings of the replication protocol and of reads. */
    public record Consensus(
            @Default("500")
            @Min(200)
            @Max(60000)
            @ValidationRule(value = "self % 50 == 0", message = "electionTimeoutMs must be a multiple of 50")
            @JsonPropertyDescription(
                    "Approximate time without a message from the leader before the nodes elect another one.")
            int electionTimeoutMs,

            @Default("leader") @JsonPropertyDescription("Read level of sessions that do not set one.")
            ReadLevel defaultReadLevel) {
        /** Consistency level of a read. */
        public enum ReadLevel {
            /** Reads the data of the connected node, which may be stale. */
            local,
            /** Reads the data of the leader. */
            leader,
            /** Sees every write that was acknowledged before the read began. */
            linearizable
        }
    }

    /** Resource requests of both containers. */
    public record Resources(
            @Default("{}")
            @ValidationRule(
                    value =
                            "!has(self.memory) || !isQuantity(self.memory) || quantity(self.memory).compareTo(quantity('512Mi')) >= 0",
                    message = "memory of the node must be at least 512Mi")
            Container node,

            @Default("{}")
            @ValidationRule(
                    value =
                            "!has(self.memory) || !isQuantity(self.memory) || quantity(self.memory).compareTo(quantity('256Mi')) >= 0",
                    message = "memory of PostgreSQL must be at least 256Mi")
            Container postgres) {
        /** Resource requests of one container. */
        public record Container(
                @Default("100m")
                @ValidationRule(
                        value = "type(self) == int ? self >= 0 : isQuantity(self) && !self.startsWith('-')",
                        message = "cpu must be a quantity that is not negative")
                String cpu,

                @Default("640Mi") @ValidationRule(value = "isQuantity(self)", message = "memory must be a quantity")
                String memory) {}
    }

    /** Settings of the PodDisruptionBudget. */
    public record DisruptionBudget(
            @Default("true")
            @JsonPropertyDescription(
                    "Whether PodDisruptionBudgets exist. They allow one eviction at a time. A single node has none.")
            boolean enabled) {}

    /** Settings for the replacement of changed pods. */
    public record Rollout(
            @Default("600")
            @Min(30)
            @Max(86400)
            @JsonPropertyDescription(
                    "If a new pod is not ready after this time, the rollout stops and the other pods stay as they are.")
            int progressDeadlineSeconds) {}

    /** Settings for automatic repair and for recovery from a lost quorum. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Recovery(
            @Default("true")
            @JsonPropertyDescription("Replaces a member that has lost its volume, if the other members are a quorum.")
            boolean autoReplace,

            @Default("600")
            @Min(60)
            @Max(86400)
            @JsonPropertyDescription(
                    "If no machine can run a pod for this time, the operator gives up the volume of the pod.")
            int replaceAfterSeconds,

            @JsonPropertyDescription(
                    "Order after a permanent loss of the quorum: one member continues as a new cluster. The operator executes an order once, and refuses it while a quorum answers.")
            @Nullable
            ForceNewCluster forceNewCluster) {}

    /** Settings of the log. */
    public record Logging(
            @Default("json") Format format,
            @Default("INFO") Level level,

            @Default("true")
            @JsonPropertyDescription(
                    "Whether PostgreSQL's log has the errors of statements, the details of messages and bound values.")
            Boolean clientData) {
        /** Format of a log line. */
        public enum Format {
            /** One JSON object per line. */
            json,
            /** Plain text. */
            text
        }

        /** Lowest level that is logged. */
        public enum Level {
            /** Details for debugging. */
            DEBUG,
            /** Changes of state. */
            INFO,
            /** Warnings and errors only. */
            WARN
        }
    }
}
