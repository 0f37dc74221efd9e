/** What sessions need from their node and its cluster. A member, a gateway and a standby cluster each provide it. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.cluster;
