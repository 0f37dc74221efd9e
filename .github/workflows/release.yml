# Tests, builds and publishes the version of a tag. See docs/design/releasing.md#workflows.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

concurrency: release-${{ github.ref_name }}

env:
  REGISTRY: ${{ vars.OMNISQL_REGISTRY }}

defaults:
  run:
    shell: bash # With pipefail.

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          ref: ${{ github.ref }} # Keeps the tag's message.
          persist-credentials: false
      - name: Check the registry and the tag
        run: |
          if [[ ! $REGISTRY =~ ^[a-z0-9-]+(\.[a-z0-9-]+)+(:[0-9]+)?$ ]]; then
            echo "::error::Set the repository variable OMNISQL_REGISTRY to the host name of this repository's container registry. It is '$REGISTRY'."
            exit 1
          fi
          scripts/version.sh --check-tag "$GITHUB_REF_NAME"
          if ! git for-each-ref --format='%(contents)' "$GITHUB_REF" | grep -xF "Everything has passed on $(git rev-parse HEAD)"; then
            echo "::error::The tag's message must be the table of .ci/full.py, in which everything has passed on this commit."
            exit 1
          fi

  test:
    needs: check
    uses: ./.github/workflows/ci.yml
    with:
      full: true

  build:
    needs: test
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04, parts: manifest chart archives sbom images}
          - {architecture: arm64, runner: ubuntu-24.04-arm, parts: archives images}
    runs-on: ${{ matrix.runner }} # It has Docker, Helm and an older Maven.
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - name: Install Maven and PyYAML
        run: |
          scripts/fetch-maven.sh "$RUNNER_TEMP/maven"
          echo "$RUNNER_TEMP/maven/bin" >>"$GITHUB_PATH"
          pip install PyYAML==6.0.5
      - name: Build
        env:
          PARTS: ${{ matrix.parts }}
        run: |
          read -ra parts <<<"$PARTS"
          scripts/release.sh --prefix "$REGISTRY/${GITHUB_REPOSITORY,,}" "${parts[@]}"
      - uses: actions/upload-artifact@v6
        with:
          name: release-${{ matrix.architecture }}
          path: target/release
          compression-level: 0
          overwrite: true
          retention-days: 7

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    # This job can publish, so it uses only GitHub's own actions.
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v6
        with:
          pattern: release-*
          path: target/built
      - name: Join the files of both architectures
        run: |
          mkdir target/release
          sort -k 2 target/built/*/SHA256SUMS >target/release/SHA256SUMS
          rm target/built/*/SHA256SUMS
          mv target/built/*/* target/release/
          (cd target/release && sha256sum --check SHA256SUMS)
          printf '%s\n' "PREFIX=$REGISTRY/${GITHUB_REPOSITORY,,}" "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      - name: Log in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Push the images and the chart
        run: |
          scripts/push-release-images.sh target/release/omnisql-images-*.tar.gz
          helm push "target/release/omnisql-operator-$VERSION.tgz" "oci://$PREFIX/charts"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sources=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          scripts/version.sh --notes | sed -E "s|\]\(#|](CHANGELOG.md#|g; s|\]\(([^):]+)\)|]($sources/\1)|g" >target/notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "OmniSQL $VERSION" --notes-file target/notes.md target/release/*
