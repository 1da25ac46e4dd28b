# For a copy of this repository on GitHub: a tag such as v0.3.0 makes a release there, if `tests/run --release` passes.
# The image and the chart go to the repository's own registry.
name: release
on:
  push: {tags: ["v*"]}
permissions: {contents: read}
jobs:
  tests:
    uses: ./.github/workflows/parts.yml
    with: {list: release}
  release:
    needs: tests
    permissions: {contents: write, packages: write}
    # The job runs in no container, because it starts containers itself. The runner has podman.
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env: {CI: "true", GH_TOKEN: "${{ github.token }}"}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v3
        with: {environment-name: release, create-args: kubernetes-helm}
      - run: packaging/setup portable && micromamba run --name release packaging/release
      - name: Publish the image and the chart
        shell: bash -el {0}
        run: |
          podman login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          packaging/publish "ghcr.io/$GITHUB_REPOSITORY_OWNER"
      - run: gh release create "$GITHUB_REF_NAME" build/release/* --title "$GITHUB_REF_NAME" --notes-file build/release/NOTES.md
