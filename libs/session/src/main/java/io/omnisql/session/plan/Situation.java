package io.omnisql.session.plan;

import io.omnisql.postgres.sql.StoredCode;
import java.util.Set;

/** What the {@link Planner} may ask about the present. No call changes anything. */
public interface Situation {
    /** The session as its client knows it. */
    SessionView session();

    /** The cluster without these sites. */
    ClusterView cluster(Set<Site> unreachable);

    /** The stored code of this site's server, as it was last read. */
    StoredCode code(Site site);
}
