name: Landing check

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      targets:
        description: A JSON list of the parallel stages, each with its make targets
        type: string
        required: true
      runner:
        description: The label of a Linux runner
        type: string
        default: ubuntu-latest

permissions:
  contents: read

jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        # The first three jobs are .ci/run. The last adds the hot fix tests.
        targets: ${{ fromJSON(inputs.targets || '["test test-landing test-programs", "static compat test-readme", "web race-core", "test-hotfix"]') }}
    runs-on: ${{ inputs.runner || 'ubuntu-latest' }}
    timeout-minutes: ${{ inputs.targets && 180 || 60 }}
    # .ci/setup installs Debian packages as root. Tests of full disks mount small file systems.
    container:
      image: golang:1.27-bookworm
      env:
        GOCACHE: /go/cache
      options: --init --privileged --shm-size 2g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the compatibility checks read the released commits
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: actions/cache@v5
        with:
          path: |
            /go/cache
            /go/pkg/mod
          key: go-${{ runner.arch }}-${{ matrix.targets }}-${{ github.sha }}
          restore-keys: go-${{ runner.arch }}-${{ matrix.targets }}-
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: mamba-org/setup-micromamba@v3 # for MongoDB, and the servers of `make databases`
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - name: Run .ci/run
        shell: bash
        env:
          TARGETS: ${{ matrix.targets }}
        run: |
          read -ra targets <<<"$TARGETS"
          .ci/run -fresh "${targets[@]}"
