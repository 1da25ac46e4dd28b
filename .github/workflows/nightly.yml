# For a copy of this repository on GitHub: runs `tests/run --release` and `tests/run --nightly` every night.
name: nightly
on:
  schedule: [{cron: "17 1 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  release:
    uses: ./.github/workflows/parts.yml
    with: {list: release}
  nightly:
    uses: ./.github/workflows/parts.yml
    with: {list: nightly}
