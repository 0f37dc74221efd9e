@org.jspecify.annotations.NullMarked
package io.omnisql.session.grace;
