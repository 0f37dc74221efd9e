#!/usr/bin/env bash
# Creates the bucket for Terraform's state, and enables the APIs with which Terraform enables the others. Run it once per project, before Terraform.
# Usage: terraform/state-bucket.sh PROJECT LOCATION     (for example my-project europe-west4)
set -euo pipefail

if [ $# -ne 2 ]; then
  echo "Usage: terraform/state-bucket.sh PROJECT LOCATION" >&2
  exit 2
fi
project=$1
location=$2
bucket=$project-terraform-state

gcloud services enable cloudresourcemanager.googleapis.com serviceusage.googleapis.com storage.googleapis.com --project="$project"

if gcloud storage buckets describe "gs://$bucket" --project="$project" >/dev/null 2>&1; then
  echo "gs://$bucket exists already."
else
  gcloud storage buckets create "gs://$bucket" --project="$project" --location="$location" \
    --uniform-bucket-level-access --public-access-prevention --soft-delete-duration=30d
fi
# Keep earlier versions of the state, so that it can be restored.
gcloud storage buckets update "gs://$bucket" --project="$project" --versioning

cat <<TEXT
Next:
  cd terraform/envs/dev        # or prod, or vm
  terraform init -backend-config=bucket=$bucket
  terraform apply -var project_id=$project
TEXT
