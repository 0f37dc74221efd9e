package io.omnisql.backup.archive;

import java.time.Instant;

/**
 * The content of {@code verification.json}: the last trial restore of a base backup.
 *
 * @param message what was checked, or what is wrong
 */
public record Verification(Instant at, boolean ok, String message) {}
