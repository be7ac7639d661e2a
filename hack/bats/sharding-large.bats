# Sharded searches that take minutes. See also sharding.bats.

# bats file_tags=night,commands

setup() {
  load helpers
  export CGO_ENABLED=0
  cp -r "$checkout/fixtures/examples/operator" "$BATS_TEST_TMPDIR/widgets"
  cd "$BATS_TEST_TMPDIR/widgets"
}

# timed NAME ARGUMENT... runs vmreplay with one job. It saves the output and the exit code in ../NAME.out and
# ../NAME.log, and prints the CPU time as a comment of the test.
timed() {
  local name=$1 TIMEFORMAT="# $1: %U s user, %S s system" status=0
  shift
  { time "$VMREPLAY" "$@" --jobs 1 >"../$name.out" 2>"../$name.log" || status=$?; } 2>&3
  echo "exit code $status" >>"../$name.out"
}

@test "four shards divide a search of two rounds" {
  local one i pids=() made=()
  timed one try --budget 100 --format json &
  one=$!
  for i in 1 2 3 4; do
    timed shard-$i try --budget 100 --shard $i/4 --out ../shards &
    pids+=($!)
  done
  wait "${pids[@]}"
  timed merge merge ../shards --format json
  wait $one
  assert grep -qx "exit code 1" ../merge.out
  diff ../one.out ../merge.out
  mapfile -t made < <(sed -n 's/^shards .* \([0-9]*\) made here$/\1/p' ../shard-?.out ../merge.log)
  [[ $(<../merge.log) =~ ([0-9]+)\ runs\ taken\ from\ the\ shards ]] || fail "$(<../merge.log)"
  echo "# the shards and the merge made ${made[*]} runs; ${BASH_REMATCH[0]}" >&3
  assert_equal "${#made[@]}" 5
  for i in "${made[@]}"; do
    ((2 * i < BASH_REMATCH[1] + made[4])) || fail "one process has made half of the runs"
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
  assert_exit 0
  assert_output --partial "2 programs"
  cd ..
  rm -r widgets

  run --separate-stderr env PATH= "$VMREPLAY" try widgets.bundle --budget 4 --histories 0 --jobs 2 --shard 1/1 --out shards
  assert_exit 0
  run --separate-stderr env PATH= "$VMREPLAY" merge shards --operator widgets.bundle --baseline vmreplay/baseline.yaml
  assert_exit 0
  assert_output --partial "companion  hooks, built from hooks"
  read_details
  refute_output --partial "skipped    hooks"
  assert_output --partial "searched   own: 4 schedules"
  assert_output --partial "still fails, as finding"
  assert_line --regexp '^done +0 new findings, [1-9] known'
  assert_line --regexp '^shards +[1-9][0-9]+ runs taken from the shards'
}
