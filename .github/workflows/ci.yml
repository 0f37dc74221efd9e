# Runs each stage of .ci/run on a machine of its own. See docs/design/releasing.md#workflows.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule: # With the slow tests.
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      full:
        description: Also run the slow tests
        type: boolean
        default: true
  workflow_call:
    inputs:
      full:
        description: Also run the slow tests
        type: boolean
        required: true

permissions:
  contents: read

# A new commit cancels the run of its pull request. Every push to main is tested.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (inputs.full || github.event_name == 'schedule') && 360 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, java, versions, programs, deployment, kubernetes]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests of upgrades build earlier releases.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install Maven, GCC and Rust
        run: |
          scripts/fetch-maven.sh "$RUNNER_TEMP/maven"
          micromamba create -y -q -p "$RUNNER_TEMP/gcc" --override-channels -c conda-forge gcc=16
          printf '%s\n' "$RUNNER_TEMP"/{maven,gcc}/bin >>"$GITHUB_PATH"
          # The stage runs as root, for whom rustup's proxies find no toolchain.
          rustup toolchain install 1.100 --profile default
          dirname "$(rustup which --toolchain 1.100 cargo)" >>"$GITHUB_PATH"
      - uses: hashicorp/setup-terraform@v3
        if: matrix.stage == 'deployment'
        with:
          terraform_version: 1.15.5
          terraform_wrapper: false
      - name: Run the stage
        env:
          STAGE: ${{ matrix.stage }}
          FULL: ${{ inputs.full || github.event_name == 'schedule' }}
        run: |
          settings=(CI=true LANG=C.UTF-8 "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "OMNISQL_CI_FULL=$FULL")
          # PostgreSQL runs as another user, which must reach the checkout.
          chmod o+x "$HOME"
          sudo --set-home env "${settings[@]}" .ci/run "$STAGE"
      - name: Pack the logs
        if: failure()
        run: |
          sudo find . -type d -path '*/target/*' \( -name '*-reports' -o -name '*-logs' \) -prune -print0 |
            sudo tar --null --files-from=- -czf "$RUNNER_TEMP/logs.tar.gz"
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ matrix.stage }}-${{ github.run_attempt }}
          path: ${{ runner.temp }}/logs.tar.gz
          retention-days: 14
