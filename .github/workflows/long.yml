# Both jobs start without caches.
name: Long tests
on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    uses: ./.github/workflows/in-debian.yml
    with:
      name: test-long
      command: make test-long
  inputs:
    uses: ./.github/workflows/in-debian.yml
    with:
      name: inputs
      command: make deps DEPS='run test bench more image site strict deb' && scripts/run-tests.sh --ci --check-inputs
