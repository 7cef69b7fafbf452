name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    strategy:
      fail-fast: false
      matrix:
        tier: [test, test-more, test-strict]
    uses: ./.github/workflows/in-debian.yml
    with:
      name: ${{ matrix.tier }}
      command: .ci/run ${{ matrix.tier }}
      caches: true
