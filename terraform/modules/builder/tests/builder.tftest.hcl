mock_provider "google" {
  override_during = plan
}

variables {
  project_id = "omnisql-test"
  name       = "omnisql"
  location   = "europe-west4"
}

run "the_account_reads_the_sources_and_writes_logs" {
  command = plan
  assert {
    condition     = google_storage_bucket_iam_member.sources.bucket == output.bucket && google_storage_bucket_iam_member.sources.role == "roles/storage.objectViewer"
    error_message = "A build starts by downloading its sources."
  }
  assert {
    condition     = google_project_iam_member.logs.role == "roles/logging.logWriter"
    error_message = "gcp/cloudbuild.yaml sends the log to Cloud Logging."
  }
}
