package io.omnisql.node.restore;

import io.omnisql.backup.archive.ClockOffset;
import io.omnisql.backup.archive.ClockRecords;
import io.omnisql.backup.archive.WalArchive;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The offsets of the leaders' clocks, each by the position in bytes after which it applies. */
record LeaderClocks(NavigableMap<Long, ClockOffset> offsets) {
    /** Reads what the leaders have recorded. */
    static LeaderClocks read(WalArchive archive) throws IOException {
        List<ClockRecords.Entry> entries = archive.clocks().list();
        NavigableMap<Long, ClockOffset> offsets = new TreeMap<>();
        var histories = new TimelineHistories(entries.isEmpty() ? new TreeMap<>() : archive.histories());
        for (ClockRecords.Entry entry : entries) {
            offsets.tailMap(entry.from().bytes()).clear();
            offsets.put(entry.from().bytes(), entry.offset());
            histories.endOf(entry.timeline()).ifPresent(end -> {
                offsets.tailMap(end.position()).clear();
                offsets.put(end.position(), ClockOffset.NONE);
            });
        }
        return new LeaderClocks(offsets);
    }

    /** The offset of the clock that has dated the record with this end. A leader that has recorded none counts as right. */
    ClockOffset at(long end) {
        return Optional.ofNullable(offsets.lowerEntry(end))
                .map(Map.Entry::getValue)
                .orElse(ClockOffset.NONE);
    }
}
