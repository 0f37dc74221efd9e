#!/usr/bin/env bash
# Prints what Terraform would create for an environment with its default settings, in the format of `terraform show -json`. It creates nothing.
# Usage, in the folder of the project or of another release: terraform/check/state.sh dev|prod
set -euo pipefail
# shellcheck source=terraform/check/provider.sh
. "$(dirname "${BASH_SOURCE[0]}")/provider.sh"

[[ ${1:-} =~ ^(dev|prod)$ ]] || { echo "Usage: terraform/check/state.sh dev|prod" >&2 && exit 2; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
install_provider "$work"
export TF_CLI_CONFIG_FILE=$work/terraformrc TF_IN_AUTOMATION=1 CHECKPOINT_DISABLE=1

# Without the backend, and without a user's state and settings.
tar -c --exclude=backend.tf --exclude='.terraform*' --exclude='terraform.tf*' --exclude='*.auto.tfvars*' terraform/{envs,modules} | tar -x -C "$work"
cd "$work/terraform/envs/$1"
terraform init -input=false >/dev/null
terraform apply -input=false -auto-approve -var=project_id=omnisql-test >/dev/null
terraform show -json
