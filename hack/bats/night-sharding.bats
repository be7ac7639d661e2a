# Sharded searches that take minutes. See also sharding.bats.

setup() {
  load helpers
  export CGO_ENABLED=0
  cp -r "$checkout/fixtures/operator" "$BATS_TEST_TMPDIR/widgets"
  cd "$BATS_TEST_TMPDIR/widgets"
}

# timed NAME ARGUMENT... runs vmreplay, and prints its CPU time as a comment of the test.
timed() {
  local TIMEFORMAT="# $1: %U s user, %S s system"
  shift
  { time vmreplay "$@"; } 2>&3
}

@test "four shards divide a search with the default budget" {
  local one i
  timed "one run" try --jobs 1 --out found --format json
  assert_exit 1
  one=$output
  mv found ../one
  for i in 1 2 3 4; do
    timed "shard $i" try --jobs 1 --shard $i/4 --out ../shards
    assert_exit 0
    [[ $output =~ journal,\ ([0-9]+)\ made ]] || fail "$output"
    made[i]=${BASH_REMATCH[1]}
  done
  timed merge merge ../shards --jobs 1 --out found --format json
  assert_exit 1
  assert_equal "$output" "$one"
  diff -r found ../one
  [[ $stderr =~ ([0-9]+)\ runs\ taken\ from\ the\ shards,\ ([0-9]+)\ made ]] || fail "$stderr"
  echo "# the shards made ${made[*]} runs; ${BASH_REMATCH[0]}" >&3
  for i in "${made[@]}" "${BASH_REMATCH[2]}"; do
    ((2 * i < BASH_REMATCH[1] + BASH_REMATCH[2])) || fail "one process has made half of the runs"
  done
}

@test "a bundle has the companions, the project and the baseline" {
  local manager=config/manager/manager.yaml
  cp -r cmd hooks
  sed -i 's/{app: manager}/{app: hooks}/' config/manager/webhook.yaml
  { echo ---; sed 's/: manager/: hooks/; s/-mistake=$(MISTAKE)/-hooks/' $manager; } >../hooks.yaml
  cat ../hooks.yaml >>$manager
  vmreplay init --budget 4
  assert_exit 0
  sed '1d; s/name: widget-created$/name: own/' vmreplay/scenarios/widget-created.yaml >vmreplay/scenarios/own.yaml
  vmreplay try --budget 4 --histories 0 --keep vmreplay --baseline vmreplay/baseline.yaml --update-baseline
  assert_exit 0
  vmreplay bundle --out ../widgets.bundle
  assert_output --partial "2 programs"
  cd ..
  rm -r widgets

  run --separate-stderr env PATH= "$VMREPLAY" try widgets.bundle --budget 4 --histories 0 --jobs 2 --shard 1/1 --out shards
  assert_exit 0
  run --separate-stderr env PATH= "$VMREPLAY" merge shards --operator widgets.bundle --baseline vmreplay/baseline.yaml
  assert_exit 0
  assert_output --partial "companion  hooks, built from hooks"
  refute_output --partial "skipped    hooks"
  assert_output --partial "searched   own: 4 schedules"
  assert_output --partial "still fails, as finding"
  assert_line --regexp '^done +0 new findings, [1-9] known'
  assert_line --regexp '^shards +[1-9][0-9]+ runs taken from the shards'
}
