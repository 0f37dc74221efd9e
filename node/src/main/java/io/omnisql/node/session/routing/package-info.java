/** Groups a client's messages into requests and decides where each request runs. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.session.routing;
