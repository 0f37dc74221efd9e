/** The log on disk: segments of checksummed records, one fsync for all waiting batches, and recovery that rejects doubtful data. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.log.storage;
