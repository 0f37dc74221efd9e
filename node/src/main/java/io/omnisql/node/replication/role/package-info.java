/**
 * Decides whether this node's PostgreSQL runs as the primary or as a standby, and how it gets there. The package has no thread, clock or
 * I/O of its own, so the simulator runs the same code as a node.
 */
