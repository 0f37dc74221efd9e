# The cheapest cluster that still has three machines: one zone, spot, small disks. It may be destroyed at any time.
# With the extra machine of an upgrade it uses 8 CPUs, the quota of a free trial.
# These are defaults of ../shared/variables.tf, so -var, TF_VAR_ and your own terraform.tfvars take precedence.

variable "environment" { default = "dev" }
variable "name" { default = "omnisql-dev" }
variable "zone" { default = "a" }
variable "machine_type" { default = "e2-standard-2" }
variable "disk_gb" { default = 30 }
variable "disk_type" { default = "pd-standard" }
variable "nodes_per_zone" { default = { min = 3, max = 3 } }
variable "spot" { default = true }
variable "deletion_protection" { default = false }
variable "secrets_encryption" { default = false }
variable "binary_authorization" { default = false }
variable "flow_logs_sampling" { default = 0 }
variable "images" { default = { immutable_tags = false, keep_versions = 3, scanning = false } }
variable "backup_location" { default = null }
variable "backups" { default = { account_suffix = "bak", keep_replaced_days = 7 } }
