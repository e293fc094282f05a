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
  # The tiers of CONTRIBUTING.md: `.ci/run` for every change, `--long` in addition for main, and
  # `--all` every night and before a release.
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    env:
      XDG_CACHE_HOME: /cache
      ALL: ${{ github.event_name == 'schedule' || github.ref_type == 'tag' }}
    # Debian, because Ubuntu has Chromium only as a snap. Privileged, because tests create networks and mount disks.
    container:
      image: rust:1.100-bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # scripts/previous-release builds an earlier commit.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: rustup component add clippy rustfmt
      - uses: actions/cache@v4
        with:
          path: /cache/boxoffice
          key: ci-${{ hashFiles('Cargo.lock', '*/Cargo.toml', 'Cargo.toml', '.cargo/*', '.ci/*') }}
          restore-keys: ci-
      - if: env.ALL == 'false'
        run: .ci/run
      - if: env.ALL == 'false' && github.event_name == 'push'
        run: .ci/run --long
      - if: env.ALL == 'true'
        run: .ci/run --all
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
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: rustup default 1.100
      - uses: Swatinem/rust-cache@v2
      - run: ulimit -n 10240 && cargo test --workspace
