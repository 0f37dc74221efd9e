/** Tests of the write-ahead log with crashes at every byte, corruption, full disks and a model. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.log.storage;
