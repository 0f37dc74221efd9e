package io.omnisql.node.runtime.settings;

import jakarta.annotation.Priority;
import java.util.Locale;
import org.eclipse.microprofile.config.spi.Converter;
import org.jspecify.annotations.Nullable;

/** Converts every switch in the settings. SmallRye Config would read any word that it does not know as false. */
@Priority(300)
public final class SwitchSetting implements Converter<Boolean> {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable Boolean convert(String value) {
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "" -> null;
            case "true", "yes", "y", "on", "1" -> Boolean.TRUE;
            case "false", "no", "n", "off", "0" -> Boolean.FALSE;
            default -> throw new IllegalArgumentException("a switch is true or false");
        };
    }
}
