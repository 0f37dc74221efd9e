# What the environment needs of its project. This file depends only on variables, so gcp/up.py can evaluate it before anything exists.

locals {
  zones    = [for letter in var.zone == null ? var.zones : [var.zone] : "${var.region}-${letter}"]
  location = var.zone == null ? var.region : local.zones[0]
  services = compact([
    "artifactregistry.googleapis.com",
    var.binary_authorization ? "binaryauthorization.googleapis.com" : null,
    "cloudbuild.googleapis.com",
    var.secrets_encryption ? "cloudkms.googleapis.com" : null,
    "compute.googleapis.com",
    "container.googleapis.com",
    var.images.scanning ? "containerscanning.googleapis.com" : null,
    "iam.googleapis.com",
    "logging.googleapis.com",
    "monitoring.googleapis.com",
    "storage.googleapis.com",
  ])
}

output "needs" {
  description = "APIs and machines of the environment. gcp/up.py checks the project against them."
  value = {
    cluster      = var.name
    region       = var.region
    location     = local.location
    zones        = local.zones
    services     = local.services
    machines     = length(local.zones) * var.nodes_per_zone.min
    machine_type = var.machine_type
    spot         = var.spot
    disk_gb      = var.disk_gb
    disk_type    = var.disk_type
  }
}
