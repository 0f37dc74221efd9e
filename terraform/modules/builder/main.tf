# An account for Cloud Build. Its default account has either the role Editor or, in organizations that disable this grant, no role at all.

resource "google_service_account" "this" {
  project      = var.project_id
  account_id   = "${var.name}-build"
  display_name = "Builds the images of ${var.name}"
}

resource "google_project_iam_member" "logs" {
  project = var.project_id
  role    = "roles/logging.logWriter"
  member  = google_service_account.this.member
}

resource "google_storage_bucket" "sources" {
  # checkov:skip=CKV_GCP_62:It holds copies of the sources for some days; the build's log names the copy that it read.
  # checkov:skip=CKV_GCP_78:Each upload has a new name, so nothing is overwritten.
  project                     = var.project_id
  name                        = "${var.project_id}-${var.name}-build"
  location                    = var.location
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
  force_destroy               = true
  labels                      = var.labels

  lifecycle_rule {
    condition {
      age = 7
    }
    action {
      type = "Delete"
    }
  }
}

resource "google_storage_bucket_iam_member" "sources" {
  bucket = google_storage_bucket.sources.name
  role   = "roles/storage.objectViewer"
  member = google_service_account.this.member
}
