package io.omnisql.backup.archive;

import java.time.Instant;

/**
 * The result of a trial restore of a base backup.
 *
 * @param message what was checked, or what is wrong
 */
public record Verification(Instant at, boolean ok, String message) {}
