/** Issues, parses, stores and verifies X.509 certificates. */
@org.jspecify.annotations.NullMarked
package io.omnisql.certificates;
