package io.omnisql.admin;

/** Whether a node refuses clients, and how many client sessions it still has. */
public record DrainState(boolean draining, long sessions) {}
