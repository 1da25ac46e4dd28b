# For a copy of this repository on GitHub: runs the tests on a fresh Debian 12 for each pull request and push to main.
name: test
on:
  pull_request:
  push: {branches: [main]}
permissions: {contents: read}
concurrency:
  # Each push runs to its end, because the next one does not test its files.
  group: test-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The labs create their own network and mount namespaces, and need an init process to reap their servers.
      options: --privileged --init
    env: {CCACHE_DIR: /var/cache/ccache}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates ccache zstd
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      # Another user owns the checkout. Tests also clone it, for which git checks the folder .git.
      - run: for path in "$GITHUB_WORKSPACE" "$GITHUB_WORKSPACE/.git"; do git config --global --add safe.directory "$path"; done
      - uses: actions/cache@v4
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-test-${{ github.sha }}
          restore-keys: ccache-test-
      - run: .ci/run
        env:
          # A push may bring several commits. After the first or a forced one, the clone lacks the previous revision.
          CHANGED_SINCE: >-
            ${{ github.event.pull_request.base.sha
            || (!github.event.created && !github.event.forced && github.event.before) || '' }}
      # A small CCACHE_MAXSIZE would evict the precompiled headers, because no file may exceed a sixteenth of it.
      - run: ccache --evict-older-than 1d
