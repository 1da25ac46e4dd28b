# The nightly and release workflows call this one. It runs each part of a list in tests/tools/gate/parts.txt on a runner of its own.
name: parts
on:
  workflow_call:
    inputs:
      list: {description: release or nightly, type: string, required: true}
permissions: {contents: read}
env: {LIST: "${{ inputs.list }}"}
jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - id: list
        run: echo "names=$(awk -v list="$LIST" '$1 == list { print $2 }' tests/tools/gate/parts.txt | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"
  test:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: debian:12
      # The labs create their own network and mount namespaces, and need an init process to reap their servers.
      options: --privileged --init --volume /var/lib/containers
    env: {CI: "true", PART: "${{ matrix.part }}", CCACHE_DIR: /var/cache/ccache}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates bzip2 ccache zstd
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      # Another user owns the checkout. Tests also clone it, for which git checks the folder .git.
      - run: for path in "$GITHUB_WORKSPACE" "$GITHUB_WORKSPACE/.git"; do git config --global --add safe.directory "$path"; done
      - uses: actions/cache@v4
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-part-${{ matrix.part }}-at-${{ github.sha }}
          restore-keys: ccache-part-${{ matrix.part }}-at-
      - uses: mamba-org/setup-micromamba@v3
      - run: tests/run "--$LIST" "$PART"
      # A small CCACHE_MAXSIZE would evict the precompiled headers, because no file may exceed a sixteenth of it.
      - run: ccache --evict-older-than 1d
