package io.omnisql.e2e.gke;

import java.util.regex.Pattern;

/**
 * What a machine of GKE offers to pods, after the reservations that Google describes in "Plan GKE Standard node sizes".
 *
 * @param millicores the allocatable CPU
 * @param mebibytes the allocatable memory
 */
record MachineType(int millicores, int mebibytes) {
    private static final Pattern STANDARD = Pattern.compile("(?:e2|n2|n2d|n4)-standard-(2|4|8)");
    private static final int MEBIBYTES_PER_CPU = 4096;
    private static final int EVICTION_MEBIBYTES = 100;

    /** Throws {@link IllegalArgumentException} for a type whose size it does not know. */
    static MachineType named(String name) {
        var standard = STANDARD.matcher(name);
        if (!standard.matches()) {
            throw new IllegalArgumentException("Add the size of this machine type to MachineType: " + name);
        }
        int cpus = Integer.parseInt(standard.group(1));
        int millicores = cpus * 1000;
        int mebibytes = cpus * MEBIBYTES_PER_CPU;
        double reservedMillicores = 0.06 * part(millicores, 0, 1000)
                + 0.01 * part(millicores, 1000, 2000)
                + 0.005 * part(millicores, 2000, 4000)
                + 0.0025 * part(millicores, 4000, millicores);
        double reservedMebibytes = 0.25 * part(mebibytes, 0, 4096)
                + 0.2 * part(mebibytes, 4096, 8192)
                + 0.1 * part(mebibytes, 8192, 16384)
                + 0.06 * part(mebibytes, 16384, mebibytes);
        return new MachineType(
                millicores - (int) Math.round(reservedMillicores),
                mebibytes - (int) Math.round(reservedMebibytes) - EVICTION_MEBIBYTES);
    }

    private static int part(int amount, int from, int to) {
        return Math.max(0, Math.min(amount, to) - from);
    }
}
