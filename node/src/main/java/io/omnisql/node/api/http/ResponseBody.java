package io.omnisql.node.api.http;

/** The body of the response to a SQL request. */
sealed interface ResponseBody permits SqlResponse, ErrorResponse {}
