name: Full suite

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    uses: ./.github/workflows/check.yml
    with:
      targets: '["ci-static", "ci-tests", "ci-servers", "ci-faults"]'
