/** The client's side of shared backends: how a session borrows one, and which ones fit it. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.sharing;
