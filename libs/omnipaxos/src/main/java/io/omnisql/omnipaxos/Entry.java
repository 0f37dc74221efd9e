package io.omnisql.omnipaxos;

import java.util.Arrays;

/** The content of one slot of the log. */
public sealed interface Entry {

    /** Approximate size of this entry in memory and on the wire, in bytes. */
    int sizeBytes();

    /** The last entry of a configuration. It names the next configuration, which is in force as soon as this entry is decided. */
    record StopSign(Configuration next) implements Entry {
        private static final int OVERHEAD_BYTES = 64;

        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES
                    + Long.BYTES * next.replicas().size()
                    + 3 * next.metadata().length();
        }
    }

    /**
     * A command of the state machine; the protocol does not read it. The byte array is shared, not copied, so it must not be
     * changed.
     */
    @SuppressWarnings("ArrayRecordComponent") // equals() compares the content. A copy would double the traffic.
    record Command(byte[] bytes) implements Entry {
        private static final int OVERHEAD_BYTES = 32;

        @Override
        public int sizeBytes() {
            return bytes.length + OVERHEAD_BYTES;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Command(byte[] others) && Arrays.equals(bytes, others);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return "Command[" + bytes.length + " bytes, " + Integer.toHexString(hashCode()) + "]";
        }
    }
}
