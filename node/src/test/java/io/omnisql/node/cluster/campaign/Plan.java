package io.omnisql.node.cluster.campaign;

import io.omnisql.node.cluster.campaign.feature.FeatureKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The features and the sequence of faults of one seed. It leaves many kinds of each out, because one can hide another: a replaced copy, for
 * example, erases a wrong replay.
 */
record Plan(long seed, Set<FeatureKind> features, List<Fault> faults) {
    private static final int FAULT_KINDS = 5;
    private static final int FAULTS = 8;
    private static final double SHARE_OF_FEATURES = 0.4;

    static Plan of(long seed) {
        var random = new SplittableRandom(seed); // The first values of Random are similar for consecutive seeds.
        Set<FeatureKind> features = EnumSet.allOf(FeatureKind.class);
        features.removeIf(_ -> random.nextDouble() >= SHARE_OF_FEATURES);
        if (features.contains(FeatureKind.STANDBY_CLUSTER)) {
            features.add(FeatureKind.BACKUPS);
        }
        List<Fault> kinds = Arrays.asList(Fault.values());
        Collections.shuffle(kinds, random);
        List<Fault> faults = new ArrayList<>(kinds.subList(0, FAULT_KINDS));
        while (faults.size() < FAULTS) {
            faults.add(kinds.get(random.nextInt(FAULT_KINDS)));
        }
        Collections.shuffle(faults, random);
        return new Plan(seed, features, faults);
    }
}
