package io.omnisql.node.runtime.settings;

import io.omnisql.base.file.SettingsFile;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Removes white space around the values of files and environment variables. Secrets and formats of log lines keep theirs. */
public final class Spaces implements ConfigSourceInterceptor {
    private static final long serialVersionUID = 1;
    static final String DATA_FOLDER = "omnisql.node.data-folder";
    private static final Pattern LOG_FORMAT = Pattern.compile(".*\\.(log.line.prefix|format|record.delimiter)");

    @Override
    public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
        ConfigValue setting = context.proceed(name);
        if (setting == null || setting.getValue() == null || !isStripped(name)) {
            return setting;
        }
        String value = setting.getValue();
        return setting.withValue(name.equals(DATA_FOLDER) ? dataFolder(value) : SettingsFile.strip(value));
    }

    private static boolean isStripped(String name) {
        return (name.startsWith("omnisql.") || name.startsWith("quarkus."))
                && !EffectiveConfig.isSecret(name)
                && !LOG_FORMAT.matcher(name).matches();
    }

    /** Earlier releases kept the spaces and read Latin-1 as UTF-8. A node must still find the folder that it has created then. */
    private static String dataFolder(String value) {
        String misread = new String(value.getBytes(Charset.forName("windows-1252")), StandardCharsets.UTF_8);
        return Stream.of(value, SettingsFile.strip(value), misread)
                .filter(Spaces::hasFiles)
                .findFirst()
                .orElse(SettingsFile.strip(value));
    }

    private static boolean hasFiles(String folder) {
        String[] names = new File(folder).list();
        return names != null && names.length > 0;
    }
}
