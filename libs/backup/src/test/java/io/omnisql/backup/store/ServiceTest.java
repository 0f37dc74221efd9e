package io.omnisql.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the options for OpenDAL. No test here sends a request. */
class ServiceTest {
    private static final Map<String, String> AWS = Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret");

    @TempDir
    Path folder;

    @Test
    void staticKeysTurnTheMetadataServiceOff() {
        assertThat(Service.of(StoreSettings.of("s3://bucket/a/b"), AWS).options())
                .containsEntry("bucket", "bucket")
                .containsEntry("root", "/a/b")
                .containsEntry("disable_ec2_metadata", "true")
                .containsEntry("disable_config_load", "true");
        assertThat(Service.of(StoreSettings.of("gs://bucket"), Map.of("GOOGLE_SERVICE_ACCOUNT_KEY", "{}"))
                        .options())
                .containsEntry("credential", "e30=")
                .containsEntry("disable_vm_metadata", "true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://bucket", "gs://bucket", "azblob://container"})
    void missingKeysAreRefusedUnlessThePlatformProvidesThem(String location) {
        Map<String, String> environment = Map.of("AZURE_STORAGE_ACCOUNT", "account");
        var platform = new StoreSettings(
                location, Optional.empty(), Optional.empty(), Optional.empty(), true, Optional.empty());

        assertThatThrownBy(() -> Service.of(StoreSettings.of(location), environment))
                .hasMessageContaining("the credentials lack");
        assertThat(Service.of(platform, environment).options().keySet()).noneMatch(key -> key.startsWith("disable"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ftp://host/x", "s3://", "s3://id:secret@bucket", "azblob://container/x?sig=secret"})
    void malformedLocationIsRefusedWithoutRepeatingIt(String location) {
        assertThatThrownBy(() -> Service.of(StoreSettings.of(location), AWS))
                .hasMessageContaining("the location must be")
                .hasMessageNotContaining("secret");
    }

    /** Keys in Base64 often have a slash, which ends the host's part of a URL. */
    @ParameterizedTest
    @ValueSource(
            strings = {"id:secret@host", "id:secret/key@host", "id:12/secret@host", "id:/secret@host", "id:secret"})
    void endpointWithCredentialsIsRefusedWithoutRepeatingIt(String address) {
        var settings = new StoreSettings(
                "s3://b",
                Optional.of("https://" + address),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty());

        assertThatThrownBy(() -> Service.of(settings, AWS))
                .hasMessageContaining("the endpoint must be")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "s3://b, http://127.0.0.1,  '',   needs an s3:// location and an https:// endpoint",
        "gs://b, https://127.0.0.1, '',   needs an s3:// location and an https:// endpoint",
        "s3://b, https://127.0.0.1, '',   must have certificates in PEM",
        "s3://b, https://127.0.0.1, text, must have certificates in PEM"
    })
    void authorityFileThatCannotTakeEffectIsRefused(String location, String endpoint, String content, String message)
            throws IOException {
        Path file = Files.writeString(folder.resolve("ca.crt"), content);
        var settings = new StoreSettings(
                location, Optional.of(endpoint), Optional.empty(), Optional.empty(), true, Optional.of(file));

        assertThatThrownBy(settings::check).hasMessageContaining(message);
    }

    @Test
    void credentialsComeFromAFileOrAFolderInsteadOfTheEnvironment() throws IOException {
        Path file = Files.writeString(
                folder.resolve("file"),
                "[default]\r\naws_access_key_id = one\r\nexport AWS_SECRET_ACCESS_KEY='a=b'\r\n");
        Files.writeString(folder.resolve("AWS_ACCESS_KEY_ID"), "two\n");

        assertThat(StoreCredentials.read(Optional.of(file), AWS).get(StoreCredentials.AWS_KEY_ID))
                .contains("one");
        assertThat(StoreCredentials.read(Optional.of(file), AWS).get(StoreCredentials.AWS_SECRET))
                .contains("a=b");
        assertThat(StoreCredentials.read(Optional.of(folder), AWS).get(StoreCredentials.AWS_KEY_ID))
                .contains("two");
        assertThat(StoreCredentials.read(Optional.of(folder), AWS).get(StoreCredentials.AWS_SECRET))
                .isEmpty();
    }

    @Test
    void credentialsMayHaveAByteOrderMarkButNoOtherEncoding() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "\uFEFFAWS_ACCESS_KEY_ID=one\r\n");
        assertThat(StoreCredentials.read(Optional.of(file), AWS).get(StoreCredentials.AWS_KEY_ID))
                .contains("one");

        Files.writeString(file, "AWS_ACCESS_KEY_ID=one\r\n", StandardCharsets.UTF_16);
        assertThatThrownBy(() -> StoreCredentials.read(Optional.of(file), AWS))
                .hasMessageContaining(file + ":1: the text is not UTF-8");
    }
}
