name: Stage

on:
  workflow_call:
    inputs:
      stage:
        description: The argument of .ci/run
        required: true
        type: string

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          # The last release is built from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - if: inputs.stage != 'gate'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run "$STAGE"
        env:
          STAGE: ${{ inputs.stage }}
      # The name of an artifact cannot contain a colon.
      - if: failure()
        run: echo "REPORTS=reports-${STAGE/:/-}" >>"$GITHUB_ENV"
        env:
          STAGE: ${{ inputs.stage }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ env.REPORTS }}
          path: |
            target/ci-*.log
            **/target/*-reports/
            integration-tests/fault-suite/target/runs/
