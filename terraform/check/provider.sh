# shellcheck shell=bash
# To be sourced, in the project's folder: lets Terraform take the provider of terraform/check for Google's.

# install_provider FOLDER: builds it into a mirror there, and writes FOLDER/terraformrc, which allows no other source.
install_provider() {
  local version platform folder
  version=$(python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))["provider_version"])' terraform/check/provider/google-schema.json)
  platform=$(go env GOOS)_$(go env GOARCH)
  folder=$1/mirror/registry.terraform.io/hashicorp/google/$version/$platform
  mkdir -p "$folder"
  (cd terraform/check/provider && go build -trimpath -o "$folder/terraform-provider-google_v$version" .)
  cat >"$1/terraformrc" <<TEXT
disable_checkpoint = true
provider_installation {
  filesystem_mirror {
    path = "$1/mirror"
  }
}
TEXT
}
