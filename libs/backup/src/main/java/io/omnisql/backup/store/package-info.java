/** Stores small, whole objects in a folder, S3, Google Cloud Storage or Azure Blob Storage. */
@org.jspecify.annotations.NullMarked
package io.omnisql.backup.store;
