mock_provider "google" {
  override_during = plan

  mock_resource "google_service_account" {
    override_during = plan
    defaults = {
      email  = "omnisql-vm@omnisql-test.iam.gserviceaccount.com"
      member = "serviceAccount:omnisql-vm@omnisql-test.iam.gserviceaccount.com"
    }
  }
  mock_resource "google_compute_address" {
    override_during = plan
    defaults = {
      address = "10.40.0.7"
    }
  }
}

variables {
  project_id      = "omnisql-test"
  name            = "omnisql-vm"
  zones           = ["europe-west4-a", "europe-west4-b", "europe-west4-c"]
  package_bucket  = "omnisql-test-packages"
  backup_bucket   = "omnisql-test-backups"
  password_secret = "omnisql-app-password"
}

run "three_machines_in_three_zones_without_public_addresses" {
  command = plan
  assert {
    condition     = tolist([for node in values(google_compute_instance.node) : node.zone]) == var.zones
    error_message = "One machine in each zone."
  }
  assert {
    condition     = alltrue([for node in values(google_compute_instance.node) : length(node.network_interface[0].access_config) == 0])
    error_message = "No public address."
  }
  assert {
    condition     = length(google_compute_subnetwork.region) == 1
    error_message = "One subnet for the one region."
  }
}

run "every_machine_knows_its_number_and_all_members" {
  command = plan
  assert {
    condition     = [for node in values(google_compute_instance.node) : node.metadata["omnisql-node"]] == ["1", "2", "3"]
    error_message = "Machine N is node N."
  }
  assert {
    condition     = google_compute_instance.node["1"].metadata["omnisql-members"] == "1=10.40.0.7:17000,2=10.40.0.7:17000,3=10.40.0.7:17000"
    error_message = "N=ADDRESS:PORT with commas, as startup.sh reads them."
  }
  assert {
    condition     = google_compute_instance.node["1"].metadata["omnisql-quorums"] == ""
    error_message = "Majorities unless said otherwise."
  }
}

run "the_machines_share_a_secret_that_they_write_themselves" {
  command = plan
  assert {
    condition     = google_compute_instance.node["2"].metadata["omnisql-peer-secret"] == "projects/omnisql-test/secrets/omnisql-vm-peer-secret"
    error_message = "Every machine knows where the secret is."
  }
  assert {
    condition     = keys(google_secret_manager_secret_iam_member.peers) == ["roles/secretmanager.secretAccessor", "roles/secretmanager.secretVersionAdder"]
    error_message = "The machines read and write it, and nothing more."
  }
}

run "the_machines_have_tls_and_backups" {
  command = plan
  assert {
    condition     = google_compute_instance.node["2"].metadata["omnisql-insecure"] == "false"
    error_message = "TLS is on by default."
  }
  assert {
    condition     = google_compute_instance.node["2"].metadata["omnisql-authority"] == "projects/omnisql-test/secrets/omnisql-vm-authority"
    error_message = "Every machine knows where the certificate authority is."
  }
  assert {
    condition     = google_compute_instance.node["2"].metadata["omnisql-backups"] == "gs://omnisql-test-backups/omnisql-vm"
    error_message = "Every machine knows where the backups go."
  }
  assert {
    condition     = google_storage_bucket_iam_member.backups.bucket == "omnisql-test-backups" && google_storage_bucket_iam_member.backups.role == "roles/storage.objectUser"
    error_message = "The machines list, read, create and delete backups."
  }
}

run "nobody_but_the_nodes_comes_in_by_default" {
  command = plan
  assert {
    condition     = length(google_compute_firewall.clients) == 0
    error_message = "No clients from outside unless named."
  }
  assert {
    condition     = google_compute_firewall.nodes.source_service_accounts == toset(["omnisql-vm@omnisql-test.iam.gserviceaccount.com"])
    error_message = "The peers' port is for the nodes."
  }
}

run "an_iap_tunnel_reaches_ssh_and_sql" {
  command = plan
  assert {
    condition     = one(google_compute_firewall.iap.allow).ports == tolist(["22", "5432"])
    error_message = "The output next of envs/vm prints a tunnel to each."
  }
}

run "terraform_stops_no_machine_by_default" {
  command = plan
  assert {
    condition     = !anytrue([for node in values(google_compute_instance.node) : node.allow_stopping_for_update])
    error_message = "A new machine_type would stop all machines at once."
  }
}

run "terraform_stops_only_the_named_machine" {
  command = plan
  variables {
    may_stop = 2
  }
  assert {
    condition     = [for node in values(google_compute_instance.node) : node.allow_stopping_for_update] == [false, true, false]
    error_message = "The other machines remain a quorum."
  }
}

run "five_regions_have_five_subnets" {
  command = plan
  variables {
    zones          = ["us-west2-a", "us-south1-a", "us-east4-a", "europe-southwest1-a", "europe-west4-a"]
    initial_leader = 5
    quorums        = { prepare = 4, accept = 2 }
  }
  assert {
    condition     = length(distinct([for subnet in values(google_compute_subnetwork.region) : subnet.ip_cidr_range])) == 5
    error_message = "A range for each region."
  }
  assert {
    condition     = toset([for nat in values(google_compute_router_nat.region) : nat.region]) == toset(keys(google_compute_subnetwork.region))
    error_message = "Every region reaches Debian's mirror."
  }
  assert {
    condition     = google_compute_instance.node["5"].metadata["omnisql-quorums"] == "4,2" && google_compute_instance.node["5"].metadata["omnisql-initial-leader"] == "5"
    error_message = "Quorums and leader reach the machine."
  }
}

run "refuses_quorums_that_do_not_meet" {
  command = plan
  variables {
    quorums = { prepare = 3, accept = 1 }
  }
  expect_failures = [var.quorums]
}

run "refuses_an_even_number_of_machines_and_open_doors" {
  command = plan
  variables {
    zones             = ["europe-west4-a", "europe-west4-b"]
    sql_client_ranges = ["0.0.0.0/0"]
  }
  expect_failures = [var.zones, var.sql_client_ranges]
}
