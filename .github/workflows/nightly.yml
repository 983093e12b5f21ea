# docs/contributing/checks.md describes these commands.
name: Nightly checks

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: long tests
            setup: long
            command: make test LEVEL=long
          - name: race detector
            setup: long
            command: make race LEVEL=long
          - name: linters and pages
            command: make lint web LEVEL=long
          - name: faults
            setup: long
            command: make faults
          - name: databases
            setup: long
            command: .ci/databases mysql-8.4 mysql-9 postgresql mongodb kubernetes
          - name: hosts
            setup: long
            command: TROUPE_TEST_LONG=1 go test -timeout 30m ./chaos/hosts -hosts
          - name: proxies
            setup: proxies
            command: node web/test/proxies.mjs
          - name: Mono
            setup: mono
            command: TROUPE_TEST_LONG=1 go test -run TestCSharpOnMono ./gate/conversations
          - name: "386"
            command: GOARCH=386 go test . ./internal/tests/clustertest ./internal/overload ./internal/core/mpsc
          - name: arm64
            setup: long
            command: GOARCH=arm64 go test -timeout 30m -exec qemu-aarch64 . ./internal/core/... ./internal/shadow ./orm ./transport
          - name: benchmarks
            setup: long
            command: |
              export TROUPE_TEST_LONG=1
              go test -run '^$' -bench . -benchtime 1x -timeout 30m work
              go -C bench/peers/orm test -run '^$' -bench . -benchtime 1x -timeout 30m ./...
              go -C bench run ./cmd/compare -smoke
          - name: site
            command: make site && npm --prefix tools/site test
          - name: flaky tests
            command: go -C tools run ./cmd/flakes -count 6 . ./orm ./gate ./gate/room ./mq
    uses: ./.github/workflows/check.yml
    with:
      setup: ${{ matrix.setup || '' }}
      command: ${{ matrix.command }}

  vulnerabilities:
    uses: ./.github/workflows/vulnerabilities.yml
