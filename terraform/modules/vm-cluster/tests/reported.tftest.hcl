# The real provider replaces the machine or the secret if a plan changes one of these settings.

mock_provider "google" {}

variables {
  project_id      = "omnisql-test"
  name            = "omnisql-vm"
  zones           = ["europe-west4-a", "europe-west4-b", "europe-west4-c"]
  package_bucket  = "omnisql-test-packages"
  backup_bucket   = "omnisql-test-backups"
  password_secret = "omnisql-app-password"
}

run "google_reports_settings_of_its_own" {
  state_key = "existing"
  module {
    source = "./tests/reported"
  }
}

run "the_next_plan_keeps_them" {
  state_key = "existing"
  command   = plan
  assert {
    condition     = google_compute_instance.node["1"].key_revocation_action_type == "NONE"
    error_message = "Another action replaces the machine."
  }
  assert {
    condition     = length(google_compute_instance.node["1"].scratch_disk) == 1
    error_message = "Removing the disks that come with the machine type replaces the machine."
  }
  assert {
    condition     = google_compute_instance.node["1"].network_interface[0].nic_type == "GVNIC"
    error_message = "Another type of interface replaces the machine."
  }
  assert {
    condition     = google_secret_manager_secret.peers.secret_type == "OTHER"
    error_message = "The type of a secret cannot be changed, and a new secret is empty."
  }
}
