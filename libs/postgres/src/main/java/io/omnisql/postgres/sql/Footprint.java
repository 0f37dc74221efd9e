package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Pin.Reason;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What some code may do to its session.
 *
 * @param settings the custom settings that it may change. Until it is {@link #bound}, a name can be a parameter such as {@code $1}
 * @param localSettings the settings that it may change for a while, to values that no survey sees, in the same form, or {@link #ANY_SETTING}
 * @param pin set if it may have effects that the node cannot name
 */
public record Footprint(
        Set<Trait> traits,
        Set<String> settings,
        Set<String> localSettings,
        @Nullable Pin pin) {
    /** That of harmless code. */
    public static final Footprint NONE = of();

    /** That of a function which is harmless, but leaves plans in its backend. */
    public static final Footprint PLANNED = of(Trait.PLANNED);

    /** That of a function which is harmless, except to the next client of its backend. */
    public static final Footprint COMPILED = of(Trait.PLANNED, Trait.COMPILED);

    /** Stands for a name that the node cannot read. */
    public static final String ANY_SETTING = "?";

    private static final int SETTINGS_MAX = 256;
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][\\w$.]{0,255}");

    static Footprint of(Trait... traits) {
        return new Footprint(Set.of(traits), Set.of(), Set.of(), null);
    }

    /** That of code whose effects are unknown. */
    public static Footprint of(Reason reason) {
        return new Footprint(Set.of(), Set.of(), Set.of(), new Pin(reason));
    }

    /** That of a change of this setting. */
    static Footprint ofSetting(String name) {
        if (!NAME.matcher(name).matches()) {
            return of(Reason.COMPUTED_SETTING);
        }
        String folded = name.toLowerCase(Locale.ROOT);
        return folded.equals("seed")
                ? of(Reason.FOREIGN_CODE)
                : new Footprint(
                        Set.of(Trait.SETTINGS), name.contains(".") ? Set.of(folded) : Set.of(), Set.of(folded), null);
    }

    /** That of a change of this setting which ends with the transaction. */
    static Footprint ofLocalSetting(String name) {
        return ofLocalSettings(Set.of(NAME.matcher(name).matches() ? name.toLowerCase(Locale.ROOT) : ANY_SETTING));
    }

    static Footprint ofLocalSettings(Set<String> names) {
        return new Footprint(Set.of(), Set.of(), names, null);
    }

    /** The local settings of two footprints, within a limit. */
    public static Set<String> union(Set<String> localSettings, Set<String> others) {
        Set<String> both = localSettings.containsAll(others) ? localSettings : Statement.union(localSettings, others);
        return both.size() <= SETTINGS_MAX && !both.contains(ANY_SETTING) ? both : Set.of(ANY_SETTING);
    }

    /** Whether it has the trait. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Whether it has one of these traits. */
    public boolean hasAny(Set<Trait> wanted) {
        return !Collections.disjoint(traits, wanted);
    }

    /** Whether a query with this footprint may write through code that it does not call by name, or that is unread. */
    public boolean mayHideWrite() {
        return traits.contains(Trait.HIDDEN_WRITE) || (pin != null && pin.reason() == Reason.UNREAD_CODE);
    }

    /** What this or the other code may do. */
    public Footprint with(Footprint other) {
        if (covers(other)) {
            return this;
        }
        if (equals(NONE)) {
            return other;
        }
        Set<String> names = Statement.union(settings, other.settings);
        Set<Trait> both = Statement.union(traits, other.traits);
        Set<String> local = union(localSettings, other.localSettings);
        Pin first = pin == null ? other.pin : pin;
        return names.size() <= SETTINGS_MAX
                ? new Footprint(both, names, local, first)
                : new Footprint(both, settings, local, first == null ? new Pin(Reason.COMPUTED_SETTING) : first);
    }

    private boolean covers(Footprint other) {
        return traits.containsAll(other.traits)
                && settings.containsAll(other.settings)
                && localSettings.containsAll(other.localSettings)
                && (pin != null || other.pin == null);
    }

    /** Replaces parameters by their values, which are numbered from 1. An empty value stands for an unknown one. */
    Footprint bound(IntFunction<String> parameters) {
        Footprint bound = new Footprint(traits, Set.of(), Set.of(), pin);
        for (String name : settings) {
            bound = bound.with(ofSetting(bound(name, parameters)));
        }
        for (String name : localSettings) {
            bound = bound.with(ofLocalSetting(bound(name, parameters)));
        }
        return bound;
    }

    private static String bound(String name, IntFunction<String> parameters) {
        return name.startsWith("$") ? parameters.apply(Integer.parseInt(name.substring(1))) : name;
    }

    /** This footprint if the values of the remaining parameters are unknown. */
    public Footprint unbound() {
        return settings.isEmpty() && localSettings.isEmpty() ? this : bound(number -> "");
    }

    /** This footprint without local settings, for a statement that only sets one value. */
    Footprint lasting() {
        return new Footprint(traits, settings, Set.of(), pin);
    }

    /** This footprint as that of the stored object with this raw name. */
    Footprint in(String object) {
        return pin == null
                ? this
                : new Footprint(
                        traits, settings, localSettings, new Pin(pin.reason(), object.replaceAll("[^ -~]", "?")));
    }
}
