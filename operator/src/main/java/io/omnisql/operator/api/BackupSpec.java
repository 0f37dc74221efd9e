package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Base backups and the continuous archiving of WAL. The rules repeat those of the node, which would refuse to start. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "!has(self.verificationSchedule) || !has(self.encryption) || has(self.encryption.identitySecretName)",
        message = "verificationSchedule needs encryption.identitySecretName, to read the encrypted backups")
public record BackupSpec(
        @Required
        @JsonPropertyDescription("Where the backups are stored. Each cluster writes into a folder of its own.")
        StoreSpec store,

        @Default("24h")
        @Size(max = 100)
        @ValidationRule(
                value = "self == 'off' || " + IS_SCHEDULE,
                message = "schedule must be an interval such as 24h, five cron fields, or 'off'")
        @JsonPropertyDescription(
                "When a base backup is taken: an interval (90m, 24h, 7d), five cron fields in UTC, or 'off'. The first backup is always taken.")
        String schedule,

        @Default("7d")
        @Size(max = 7)
        @ValidationRule(value = IS_INTERVAL, message = "retention must be a period such as 90m, 24h or 7d")
        @JsonPropertyDescription(
                "Every moment of this period stays restorable. Older backups are deleted. The units are d, h, m (minutes, not months) and s.")
        String retention,

        @Size(max = 100)
        @ValidationRule(
                value = IS_SCHEDULE,
                message = "verificationSchedule must be an interval such as 7d, or five cron fields")
        @JsonPropertyDescription(
                "When the newest base backup is restored on trial, on the volume of a member: an interval or five cron fields. If missing: never.")
        @Nullable
        String verificationSchedule,

        @JsonPropertyDescription("Encryption with age. If missing: backups are not encrypted.") @Nullable
        Encryption encryption) {

    /** Key of the private key in its Secret. */
    public static final String IDENTITY = "identity";

    private static final String IS_INTERVAL = "self.matches('^[1-9][0-9]{0,5}[smhd]$')";

    private static final String MINUTE = "[0-5]?[0-9]";
    private static final String HOUR = "([01]?[0-9]|2[0-3])";
    private static final String DAY = "(0?[1-9]|[12][0-9]|3[01])";
    private static final String MONTH = "(0?[1-9]|1[0-2])";
    private static final String WEEKDAY = "([0-7]|MON|TUE|WED|THU|FRI|SAT|SUN)";

    /** A cron field is a list of values and ranges, each with an optional step. This ends its pattern, after the second value. */
    private static final String END = ")?)(/[1-5]?[0-9])?,)+$')";

    private static final String IS_SCHEDULE = IS_INTERVAL + " || (size(self.split(' ')) == 5 && !self.contains('/0')"
            + " && (self.split(' ')[0] + ',').matches('^(([*]|" + MINUTE + "(-" + MINUTE + END
            + " && (self.split(' ')[1] + ',').matches('^(([*]|" + HOUR + "(-" + HOUR + END
            + " && (self.split(' ')[2] + ',').matches('^(([*]|" + DAY + "(-" + DAY + END
            + " && (self.split(' ')[3] + ',').matches('^(([*]|" + MONTH + "(-" + MONTH + END
            + " && (self.split(' ')[4] + ',').matches('^(([*]|" + WEEKDAY + "(-" + WEEKDAY + END
            + ")";

    /** The keys of age. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Encryption(
            @Required
            @Size(min = 1, max = 8)
            @JsonPropertyDescription(
                    "Public keys, as age-keygen prints them. Each of their private keys can restore the backups.")
            List<String> recipients,

            @Pattern(StoreSpec.SECRET_NAME)
            @JsonPropertyDescription(
                    "Name of a Secret with a private key in the key identity. Only verifications need it.")
            @Nullable
            String identitySecretName) {}
}
