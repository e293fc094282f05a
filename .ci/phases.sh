# shellcheck shell=bash
# Times the phases of .ci/run.

phase() {
  local since=$SECONDS && echo "+ $*"
  "$@"
  printf '%6d %s\n' $((SECONDS - since)) "$*" >>target/phase-times
}

print_times() {
  echo "Seconds of the slowest end-to-end tests, without their wait for a permit. All are in target/test-times."
  sort -rn "$TEST_TIMES" | sed -n 1,20p
  echo "Seconds of each phase that passed:"
  cat target/phase-times
}
