# Three machines in three zones, without Kubernetes. five-regions.tfvars makes five in five regions of it.

provider "google" {
  project = var.project_id
}

resource "google_project_service" "this" {
  for_each = toset([
    "compute.googleapis.com",
    "iam.googleapis.com",
    "iap.googleapis.com",
    "logging.googleapis.com",
    "monitoring.googleapis.com",
    "secretmanager.googleapis.com",
    "storage.googleapis.com",
  ])
  project            = var.project_id
  service            = each.value
  disable_on_destroy = false
}

locals {
  labels       = { app = "omnisql", environment = "vm" }
  first_region = join("-", slice(split("-", var.zones[0]), 0, 2))
  # Backups in a multi-region outlive the region of the machines.
  multi_regions = { europe = "EU", us = "US", asia = "ASIA" }
}

module "backup_bucket" {
  source = "../../modules/backup-bucket"

  project_id    = var.project_id
  name          = "${var.project_id}-${var.name}-backup"
  location      = coalesce(var.backup_location, lookup(local.multi_regions, split("-", local.first_region)[0], local.first_region))
  workload_pool = null
  force_destroy = !var.deletion_protection
  labels        = local.labels

  depends_on = [google_project_service.this]
}

module "cluster" {
  source = "../../modules/vm-cluster"

  project_id          = var.project_id
  name                = var.name
  zones               = var.zones
  machine_type        = var.machine_type
  data_disk_gb        = var.data_disk_gb
  package_bucket      = var.package_bucket
  password_secret     = var.password_secret
  backup_bucket       = module.backup_bucket.name
  insecure            = var.insecure
  sql_client_ranges   = var.sql_client_ranges
  initial_leader      = var.initial_leader
  quorums             = var.quorums
  deletion_protection = var.deletion_protection
  may_stop            = var.may_stop
  labels              = local.labels

  depends_on = [google_project_service.this]
}
