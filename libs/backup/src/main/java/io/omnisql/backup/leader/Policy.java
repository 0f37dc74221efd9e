package io.omnisql.backup.leader;

import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.schedule.Schedule;
import io.omnisql.backup.store.StoreSettings;
import java.time.Duration;
import java.time.Instant;

/**
 * Where backups go, when they are taken and verified, and how long they stay.
 *
 * @param retention a period that {@link Schedule#interval} accepts
 */
public record Policy(
        StoreSettings store, Keys keys, Schedule schedule, String retention, Schedule verificationSchedule) {

    /** The earliest moment that must stay restorable. */
    Instant retainedSince(Cluster cluster) {
        Duration age = Schedule.interval(retention);
        return cluster.time(age).reached().minus(age);
    }
}
