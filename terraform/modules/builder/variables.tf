variable "project_id" {
  description = "Project in which the builds run."
  type        = string
}

variable "name" {
  description = "Beginning of the account's id."
  type        = string
  validation {
    # Service account ids have at most 30 characters, and this one ends in "-build".
    condition     = can(regex("^[a-z][a-z0-9-]{0,22}[a-z0-9]$", var.name))
    error_message = "The name has 2 to 24 lower-case letters, digits and hyphens, and begins with a letter."
  }
}

variable "location" {
  description = "Region of the bucket for the sources."
  type        = string
}

variable "labels" {
  description = "Labels of the bucket."
  type        = map(string)
  default     = {}
}
