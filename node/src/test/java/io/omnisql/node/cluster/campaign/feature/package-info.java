/** The features of the fault campaign, each with its settings, its load and its check. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.cluster.campaign.feature;
