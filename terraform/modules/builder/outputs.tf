output "service_account" {
  description = "E-mail of the account that builds."
  value       = google_service_account.this.email
}

output "bucket" {
  description = "Bucket to which gcloud uploads the sources."
  value       = google_storage_bucket.sources.name
}
