/** Who may take up locks and channels again after a change of the leader. No class has a thread, clock or socket. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.grace;
