package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Pin.Reason;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What some code may do to its session.
 *
 * @param settings the custom settings that it may change. Until it is {@link #bound}, a name can be a parameter such as {@code $1}
 * @param pin set if it may have effects that the node cannot name
 */
public record Footprint(
        Set<Trait> traits, Set<String> settings, @Nullable Pin pin) {
    /** That of harmless code. */
    public static final Footprint NONE = of();

    private static final int SETTINGS_MAX = 256;
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][\\w$.]{0,255}");

    static Footprint of(Trait... traits) {
        return new Footprint(Set.of(traits), Set.of(), null);
    }

    /** That of code whose effects are unknown. */
    public static Footprint of(Reason reason) {
        return new Footprint(Set.of(), Set.of(), new Pin(reason));
    }

    /** That of a change of this setting. */
    static Footprint ofSetting(String name) {
        if (!NAME.matcher(name).matches()) {
            return of(Reason.COMPUTED_SETTING);
        }
        String folded = name.toLowerCase(Locale.ROOT);
        return folded.equals("seed")
                ? of(Reason.FOREIGN_CODE)
                : new Footprint(Set.of(Trait.SETTINGS), name.contains(".") ? Set.of(folded) : Set.of(), null);
    }

    /** What this or the other code may do. */
    public Footprint with(Footprint other) {
        if (other.equals(NONE)) {
            return this;
        }
        Set<String> names = Statement.union(settings, other.settings);
        Set<Trait> both = Statement.union(traits, other.traits);
        Pin first = pin == null ? other.pin : pin;
        return names.size() <= SETTINGS_MAX
                ? new Footprint(both, names, first)
                : new Footprint(both, settings, first == null ? new Pin(Reason.COMPUTED_SETTING) : first);
    }

    /** Replaces parameters by their values, which are numbered from 1. An empty value stands for an unknown one. */
    Footprint bound(IntFunction<String> parameters) {
        Footprint bound = new Footprint(traits, Set.of(), pin);
        for (String name : settings) {
            boolean isParameter = name.startsWith("$");
            bound = bound.with(ofSetting(isParameter ? parameters.apply(Integer.parseInt(name.substring(1))) : name));
        }
        return bound;
    }

    /** This footprint if the values of the remaining parameters are unknown. */
    public Footprint unbound() {
        return settings.isEmpty() ? this : bound(number -> "");
    }

    /** This footprint as that of the stored object with this raw name. */
    Footprint in(String object) {
        return pin == null
                ? this
                : new Footprint(traits, settings, new Pin(pin.reason(), object.replaceAll("[^ -~]", "?")));
    }
}
