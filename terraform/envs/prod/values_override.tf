# Three zones, no spot machines, protected against deletion.
# These are defaults of ../shared/variables.tf, so -var, TF_VAR_ and your own terraform.tfvars take precedence.

variable "environment" { default = "prod" }
variable "name" { default = "omnisql" }
variable "zone" { default = null }
variable "machine_type" { default = "n2-standard-4" }
variable "disk_gb" { default = 50 }
variable "disk_type" { default = "pd-balanced" }
variable "nodes_per_zone" { default = { min = 1, max = 3 } }
variable "spot" { default = false }
variable "deletion_protection" { default = true }
variable "secrets_encryption" { default = true }
variable "binary_authorization" { default = true }
variable "flow_logs_sampling" { default = 0.1 }
variable "images" { default = { immutable_tags = true, keep_versions = 10, scanning = true } }
variable "backup_location" { default = "europe-west1" }
variable "backups" { default = { account_suffix = "backup", keep_replaced_days = 30 } }
