package io.omnisql.admin;

/** Whether clients should use other nodes. */
public record DrainRequest(Boolean drain) {}
