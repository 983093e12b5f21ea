name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch: # select the tag

permissions:
  contents: read

jobs:
  vulnerabilities:
    uses: ./.github/workflows/vulnerabilities.yml

  install:
    if: github.ref_type == 'tag'
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
          cache: false
      - name: Install the published command
        run: go install "github.com/troupe-go/troupe/cmd/troupe@$GITHUB_REF_NAME"
      - name: Create, test and edit a game
        run: .ci/starter troupe new

  draft:
    needs: [vulnerabilities, install]
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - name: Draft the release page
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --prerelease="$PRERELEASE" --title "$GITHUB_REF_NAME" \
            --notes "Read the [upgrade notes]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md) first."
