# Google Cloud Build: gcp/push-images.sh --cloud-build. The folders that docker builds from are made by images/build.sh, as everywhere.
substitutions:
  _REPOSITORY: ""
  _TAG: ""
  _IMAGES: node postgres operator
steps:
  - id: contexts
    name: maven:3.10-eclipse-temurin-25
    entrypoint: bash
    args: [-ceu, "images/build.sh --platform linux/amd64 --contexts /workspace/contexts ${_IMAGES}"]
  - id: build
    name: docker:28-cli
    entrypoint: sh
    args:
      - -ceu
      - for folder in contexts/*; do docker build -t "${_REPOSITORY}/$(basename "$$folder"):${_TAG}" "$$folder"; done
  - id: push
    name: docker:28-cli
    entrypoint: sh
    args:
      - -ceu
      - for folder in contexts/*; do docker push "${_REPOSITORY}/$(basename "$$folder"):${_TAG}"; done
options:
  substitutionOption: MUST_MATCH
  logging: CLOUD_LOGGING_ONLY
timeout: 3600s
