resource "google_storage_bucket" "this" {
  project                     = var.project_id
  name                        = var.name
  location                    = var.location
  storage_class               = "STANDARD"
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
  force_destroy               = var.force_destroy
  labels                      = var.labels

  versioning {
    enabled = true
  }

  soft_delete_policy {
    retention_duration_seconds = 7 * 86400
  }

  # Google bills each move as a write to Nearline. That is what 1 MiB saves there in a month, so small and deleted objects stay.
  lifecycle_rule {
    condition {
      age                   = var.nearline_after_days
      with_state            = "LIVE"
      size_above_bytes      = 1024 * 1024
      matches_storage_class = ["STANDARD"]
    }
    action {
      type          = "SetStorageClass"
      storage_class = "NEARLINE"
    }
  }

  # How long a backup itself is kept is the backup's own business: only replaced versions end here.
  lifecycle_rule {
    condition {
      days_since_noncurrent_time = var.keep_replaced_days
      with_state                 = "ARCHIVED"
    }
    action {
      type = "Delete"
    }
  }

  lifecycle_rule {
    condition {
      age = 7
    }
    action {
      type = "AbortIncompleteMultipartUpload"
    }
  }

  dynamic "logging" {
    for_each = var.access_log_bucket == null ? [] : [var.access_log_bucket]
    content {
      log_bucket        = logging.value
      log_object_prefix = var.name
    }
  }
}

# ---- who may write: pods of the named Kubernetes service accounts, without any key

resource "google_service_account" "backup" {
  count = var.workload_pool == null ? 0 : 1

  project      = var.project_id
  account_id   = var.account_id
  display_name = "Writes and reads backups in ${var.name}"
}

resource "google_storage_bucket_iam_member" "backup" {
  count = length(google_service_account.backup)

  bucket = google_storage_bucket.this.name
  role   = "roles/storage.objectUser"
  member = google_service_account.backup[0].member
}

resource "google_service_account_iam_member" "workload_identity" {
  for_each = var.workload_pool == null ? [] : var.kubernetes_service_accounts

  service_account_id = google_service_account.backup[0].name
  role               = "roles/iam.workloadIdentityUser"
  member             = "serviceAccount:${var.workload_pool}[${each.value}]"
}
