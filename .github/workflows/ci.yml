name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # Debian, because Ubuntu has Chromium only as a snap. Privileged, because tests create networks and mount disks.
    container:
      image: rust:1.95-bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # scripts/previous-release builds an earlier commit.
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: rustup component add clippy rustfmt
      - uses: Swatinem/rust-cache@v2
      # The cache keeps only parts of what is not cargo's.
      - run: rm -rf target/tools
      # Every night and before a release, the checkers are tested too.
      - run: .ci/run ${{ (github.event_name == 'schedule' || github.ref_type == 'tag') && '--all' || '' }}
      - if: github.event_name == 'schedule'
        run: apt-get install -y strace && scripts/explore 60
      - if: failure() && github.event_name == 'schedule'
        uses: actions/upload-artifact@v4
        with:
          name: histories
          path: store

  # The README's test command. The campaigns need Linux.
  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: rustup default 1.95
      - uses: Swatinem/rust-cache@v2
      - run: ulimit -n 10240 && cargo test --workspace
