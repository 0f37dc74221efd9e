# Tests, builds and publishes the version of a tag. See docs/releasing.md#workflows.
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
      turn: all

  publish:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    # This job can publish, so it uses only GitHub's own actions. The runner has conda, Docker, Helm, Maven and PyYAML.
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install micromamba, for the image of PostgreSQL 18
        run: |
          "$CONDA/bin/conda" create --yes --quiet --prefix "$RUNNER_TEMP/micromamba" --override-channels --channel conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/micromamba/bin/micromamba" /usr/local/bin/
      - name: Name the images
        run: printf '%s\n' "PREFIX=$REGISTRY/${GITHUB_REPOSITORY,,}" "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      - name: Build
        run: scripts/release.sh --prefix "$PREFIX"
      - name: Log in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Push the images and the chart
        run: |
          for image in node postgres operator; do docker push "$PREFIX/$image:$VERSION"; done
          docker push "$PREFIX/postgres:$VERSION-pg18"
          # Clusters with spec.postgresql.version use these tags, so a later release must not replace them.
          for minor in $(docker images "$PREFIX/postgres" --format '{{.Tag}}' | grep -vFx -e "$VERSION" -e "$VERSION-pg18"); do
            docker manifest inspect "$PREFIX/postgres:$minor" >/dev/null || docker push "$PREFIX/postgres:$minor"
          done
          helm push "target/release/omnisql-operator-$VERSION.tgz" "oci://$PREFIX/charts"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sources=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          scripts/version.sh --notes | sed -E "s|\]\(#|](CHANGELOG.md#|g; s|\]\(([^):]+)\)|]($sources/\1)|g" >target/notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "OmniSQL $VERSION" --notes-file target/notes.md target/release/*
