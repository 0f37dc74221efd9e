package io.omnisql.base.hba;

import java.net.InetAddress;

/** The other end of a connection, as far as it selects a rule. */
public record Client(InetAddress address, boolean isEncrypted) {}
