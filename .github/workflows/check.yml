name: Landing check

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      setup:
        description: The arguments of .ci/setup
        type: string
        default: ""
      command:
        description: The shell commands that run instead of .ci/run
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
    runs-on: ${{ inputs.runner || 'ubuntu-latest' }}
    timeout-minutes: ${{ inputs.command && 240 || 60 }}
    # .ci/setup installs Debian packages as root. Tests of full disks mount small file systems.
    container:
      image: golang:1.27-bookworm
      env:
        GOCACHE: /go/cache
      options: --init --privileged --shm-size 2g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the checks read the pinned commit and the history of the lock files
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: actions/cache@v5
        if: ${{ !inputs.command }} # the other commands have other build flags
        with:
          path: |
            /go/cache
            /go/pkg/mod
          key: go-${{ runner.arch }}-${{ github.sha }}
          restore-keys: go-${{ runner.arch }}-
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v3 # for MongoDB, .NET, and the servers of .ci/databases
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: .ci/run
        if: ${{ !inputs.command }}
      - name: Run the command
        if: inputs.command
        shell: bash
        env:
          SETUP: ${{ inputs.setup }}
          COMMAND: ${{ inputs.command }}
        run: |
          read -ra groups <<<"$SETUP"
          .ci/setup "${groups[@]}"
          source tmp/env
          bash -euo pipefail -c "$COMMAND"
