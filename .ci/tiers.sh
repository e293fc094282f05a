# shellcheck shell=bash
# What each tier of .ci/run checks.

# The first tier's light campaigns, which tests/it/tidy/tiers.rs guards. The second runs the others, so that the first ends within 30 minutes.
first_campaigns=(browser:: corpus:: houses:: jepsen:: simulate:: payments::reconcile::crashes:: payments::exchange::an_exchange_waits)

# Everything here uses the build of the README's commands.
light_tier() {
  phase .ci/lint
  phase npm --prefix web run check
  phase npm --prefix web run compatible
  phase build lint clippy --workspace --all-targets --features campaign -- -D warnings
  phase build default test --workspace --no-run
  phase sh -c "$(grep -m1 -x 'cargo test --workspace' README.md || echo false)" # What a reader runs.
  phase .ci/budgets
  phase scripts/campaigns --tier light "${first_campaigns[@]}"
}

long_tier() {
  phase build default test --workspace --no-run
  phase scripts/campaigns --tier light "${first_campaigns[@]/#/--skip=}"
  phase build campaign build --workspace --features campaign --config .cargo/campaigns.toml --bin boxoffice --test it --test nodes
  phase .ci/check-rest
  phase scripts/previous-release
  release=$(scripts/previous-release)
  UPGRADE_FROM=$release phase scripts/campaigns --tier long
  phase tests/deploy/bucket target/debug/boxoffice
  phase tests/deploy/compose target/debug/boxoffice
}

release_tier() {
  for commit in e752c3c9 99ab8576 b9bdde1e 918faec9 ff22dda2; do phase scripts/previous-release $commit; done
  phase scripts/campaigns --tier release
  phase scripts/archive target/debug.tar.gz target/debug/boxoffice
  phase tests/deploy/one-server target/debug.tar.gz
  phase tests/deploy/emergencies target/debug/boxoffice
  phase tests/deploy/kubernetes target/debug/boxoffice
  phase scripts/ten-years-ahead
}
