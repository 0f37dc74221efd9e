@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.admission;
