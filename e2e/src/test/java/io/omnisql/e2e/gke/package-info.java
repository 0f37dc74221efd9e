/** What stands in for GKE on a local Kubernetes: its machines, autoscaler and disks. */
@org.jspecify.annotations.NullMarked
package io.omnisql.e2e.gke;
