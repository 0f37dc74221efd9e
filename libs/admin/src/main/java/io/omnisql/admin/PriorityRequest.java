package io.omnisql.admin;

/** A member's priority in elections. */
public record PriorityRequest(Long memberId, Integer priority) {}
