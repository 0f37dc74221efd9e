variable "project_id" {
  description = "Project for everything."
  type        = string
  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{4,28}[a-z0-9]$", var.project_id))
    error_message = "A project id has 6 to 30 lower-case letters, digits and hyphens, and begins with a letter."
  }
}

variable "name" {
  description = "Name of the cluster; machine N is NAME-N."
  type        = string
  default     = "omnisql-vm"
}

variable "zones" {
  description = "Zone of machine 1, of machine 2 and so on."
  type        = list(string)
  default     = ["europe-west4-a", "europe-west4-b", "europe-west4-c"]
}

variable "machine_type" {
  description = "Type of the machines."
  type        = string
  default     = "e2-standard-2"
}

variable "data_disk_gb" {
  description = "Size of the disk with the log and the database, in GB."
  type        = number
  default     = 50
}

variable "package_bucket" {
  description = "Bucket with the package. gcp/vm/README.md says how to make it and copy it there."
  type        = string
}

variable "password_secret" {
  description = "Id of the Secret Manager secret with the first role's password."
  type        = string
  default     = "omnisql-app-password"
}

variable "backup_location" {
  description = "Region or multi-region of the backups; null: EU, US or ASIA if machine 1 is there, and otherwise its region."
  type        = string
  default     = null
}

variable "insecure" {
  description = "Turns TLS off, for clients and between the nodes."
  type        = bool
  default     = false
}

variable "sql_client_ranges" {
  description = "Who may come to the SQL port, besides the nodes: IPv4 ranges."
  type        = list(string)
  default     = []
}

variable "initial_leader" {
  description = "Number of the machine that shall lead first; null: any."
  type        = number
  default     = null
}

variable "quorums" {
  description = "Sizes of the prepare and the accept quorum; null: majorities."
  type = object({
    prepare = number
    accept  = number
  })
  default = null
}

variable "deletion_protection" {
  description = "Terraform deletes neither the machines nor a bucket that has backups until this is false."
  type        = bool
  default     = true
}

variable "may_stop" {
  description = "Number of the one machine that Terraform may stop for a change such as machine_type; null: none. Terraform would stop all at once."
  type        = number
  default     = null
}
