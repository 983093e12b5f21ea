name: Vulnerabilities

on:
  pull_request:
    paths: ["**/go.mod", "**/go.sum"]
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  govulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
          check-latest: true # the standard library is checked too
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 github.com/troupe-go/troupe/... ./cmd/troupe/internal/scaffold/_game ./cmd/troupe/internal/scaffold/_arena
