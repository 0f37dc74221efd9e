package io.omnisql.session.cluster;

import java.net.UnixDomainSocketAddress;
import java.util.UUID;

/** One run of this node's PostgreSQL as a hot standby. It has only decided WAL. When the object is replaced, its sessions must end. */
public interface Standby {
    /** PostgreSQL's private socket. It trusts the role that a connection names. */
    UnixDomainSocketAddress socketAddress();

    /** Tells this run from all others, also from those of other nodes. */
    UUID run();
}
