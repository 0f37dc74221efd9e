package io.omnisql.session.plan;

import java.util.EnumSet;
import java.util.Set;

/**
 * What the preparations and attempts of one request have found out.
 *
 * @param unreachable the sites whose servers have just failed it
 * @param needsPrimary whether a standby has refused it
 */
public record Findings(Set<Site> unreachable, boolean needsPrimary, Code atPrimary, Code atStandby) {
    /** Those of a new request. */
    public static final Findings NONE = new Findings(Set.of(), false, Code.UNCHECKED, Code.UNCHECKED);

    /** How well the node knows the stored code of a server. */
    public enum Code {
        /** The request has not been prepared there, so the code of the last read may be long gone. */
        UNCHECKED,
        /** The read has failed. */
        UNREADABLE,
        /** The server has a later version than the last read. */
        OUTDATED,
        CURRENT
    }

    /** These findings after the server of this site has failed the request. */
    public Findings avoiding(Site site) {
        Set<Site> sites = EnumSet.of(site);
        sites.addAll(unreachable);
        return new Findings(Set.copyOf(sites), needsPrimary, atPrimary, atStandby);
    }

    /** These findings after a wait, when each server deserves another try. */
    public Findings afterWait() {
        return new Findings(Set.of(), needsPrimary, atPrimary, atStandby);
    }

    /** These findings for a request that no standby can run. */
    public Findings onPrimary() {
        return new Findings(unreachable, true, atPrimary, atStandby);
    }

    Findings with(Site site, Code code) {
        return site == Site.LEADER
                ? new Findings(unreachable, needsPrimary, code, atStandby)
                : new Findings(unreachable, needsPrimary, atPrimary, code);
    }
}
