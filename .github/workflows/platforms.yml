name: Other platforms

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  arm64:
    uses: ./.github/workflows/check.yml
    with:
      runner: ubuntu-24.04-arm
      command: make test LEVEL=landing

  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # a new game downloads troupe from this clone
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
      - name: Build the workspace without chaos, which needs Linux
        run: go list -f '{{if .GoFiles}}{{.ImportPath}}{{end}}' work | grep -v /troupe/chaos | xargs go build
      - name: Create, test and edit both games
        run: |
          git switch -C tested # Go finds only commits that are on a branch
          .ci/starter go run ./cmd/troupe new
          .ci/starter go run ./cmd/troupe new -arena
      - name: Run the quick tests
        if: ${{ !cancelled() }}
        run: sed -n 's/^PORTABLE := //p' Makefile | xargs go test -short -count=1
