/** SQL over HTTP and JSON: checks passwords, passes requests to the gateway and converts the results to JSON. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.http;
