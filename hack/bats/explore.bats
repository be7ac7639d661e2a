# vmreplay explore: its findings and the files that it saves. Neither --jobs nor --shard changes
# the results. baseline.bats covers baselines.

# Several tests compare their results with the report of this search.
setup_file() {
  load helpers
  scenario=$(ovn_scenario live-migration)
  cd "$BATS_FILE_TMPDIR"
  explore none --out found --format json
  assert_exit 1
  echo "$output" >report.json
}

setup() {
  load helpers
  scenario=$checkout/scenarios/ovn/live-migration.yaml
  whole_report=$BATS_FILE_TMPDIR/report.json
  cd "$BATS_TEST_TMPDIR"
}

# This budget runs out during the single faults on the controller's own watch events and requests.
budget=30

# explore VARIANT [FLAG...] searches $scenario with a small budget.
explore() { vmreplay explore "$scenario" --variant "$1" --budget $budget --depth 1 --jobs 1 "${@:2}"; }

# replay FILE runs the command in the last line of a saved finding.
replay() { run --separate-stderr bash -c "$(tail -n 1 "$1" | sed "s|^# vmreplay|\"$VMREPLAY\"|")"; }

@test "a search that finds something exits with 1 and saves each finding as a regression test" {
  explore none --out found
  assert_exit 1
  assert_line "done       2 new findings, 0 known (1 scenario, $budget schedules)"
  assert_line --partial "sees the new Pod virt-launcher-vm-"
  assert_line --partial "sees a change of Pod virt-launcher-vm-"
  local ids id
  ids=$(sed -n 's/^   Replay   vmreplay run //p' <<<"$output" | sort)
  assert_equal "$(wc -l <<<"$ids")" 2
  assert_equal "$(ls found)" "$(sed 's/.*/live-migration-none-is-set-up-&.yaml/' <<<"$ids")"
  for id in $ids; do
    replay found/*-"$id".yaml
    assert_exit 1
    assert_line --partial "$id, variant none: fail, expected pass"
    assert_line --partial "is-set-up: not true by"
  done
  # Only the searched variant is unexpected. The verdicts of the others are recorded as they are.
  vmreplay run found --format json
  assert_exit 1
  assert_equal "$(json 'd.results.filter(r => r.verdict !== r.expected).map(r => r.variant)')" $'none\nnone'
  # The variant wake has the fix.
  vmreplay run found --variant wake --format json
  assert_exit 0
  assert_equal "$(json 'd.results.map(r => r.verdict)')" $'pass\npass'
}

@test "a search that finds nothing exits with 0, saves nothing, and prints its progress to standard error" {
  explore wake --budget 5 --out found
  assert_exit 0
  assert [ ! -e found ]
  assert_output $'live-migration, variant wake: 5 schedules, 0 failed\n\ndone       nothing was found (1 scenario, 5 schedules)'
  [[ $stderr =~ "live-migration: "[0-9]+" schedules in " ]] || fail "$stderr"
  [[ $stderr != *$'\r'* ]] || fail "$stderr"
}

@test "a scenario that fails without faults is a finding, whose replay expects the failure with --expect-red" {
  scenario=$(ovn_scenario target-pod-not-created)
  explore none --out found
  assert_exit 1
  assert_line "   Trigger  no fault is injected"
  assert_line --partial "(1 scenario, 1 schedule)"
  assert_line --partial "target-pod-not-created was not searched"
  vmreplay run found --variant none
  assert_exit 1
  explore none --first --out expected --expect-red
  assert_exit 1
  replay expected/*.yaml
  assert_exit 0
  assert_line --partial "fail as expected"
  vmreplay run expected
  assert_exit 0
}

# retrying_tree writes a small tree whose controller repeats a failed call, and sets $scenario and $source for it.
retrying_tree() {
  load gate
  small_tree
  cat >"$work/tree/ctl/ctl.go" <<'END'
package ctl

import "time"

func Retry(call func() error) {
	for call() != nil {
		time.Sleep(time.Second)
	}
}
END
  sed -i '/if _, err := env.Call/,+2c\
	Retry(func() error {\
		_, err := env.Call(ctx, "ovn-nb", "set-migrate-options", "vm.default", "node-a", "node-b")\
		if ctx.Err() != nil {\
			return nil\
		}\
		return err\
	})' "$work/binding_test.go"
  small_scenario moves 'port("vm.default").options["requested-chassis"] == "node-a,node-b"'
  scenario=$work/scenarios/moves.yaml
  source=(--tree "$work/tree" --package ./ctl --binding "$work/binding_test.go")
}

# assert_failed_call_saved expects that the last search found one failed call, whose saved scenario fails.
assert_failed_call_saved() {
  assert_exit 1
  assert_line --partial "1 new, 0 known, 0 gone"
  assert_line --regexp '^\*\*Trigger:\*\* the call .*ovn-nb'
  replay found/*.yaml
  assert_exit 1
  assert_line --partial "fail, expected pass"
}

# assert_failed_call_fixed expects that the last search found nothing, and that the saved scenario passes.
assert_failed_call_fixed() {
  assert_exit 0
  assert_line --partial "0 new, 0 known, 0 gone"
  replay found/*.yaml
  assert_exit 0
  assert_line "1 run: 1 as expected, 0 unexpected"
}

@test "a bug added to a small tree is one new finding, and its regression test passes once it is fixed" {
  retrying_tree
  local flags=("${source[@]}" --budget 8 --baseline known.yaml --format summary)
  echo '{apiVersion: vmreplay/v1alpha1, kind: Baseline, causes: []}' >known.yaml
  sed -i.orig 's/for call/if call/' "$work/tree/ctl/ctl.go"
  explore all "${flags[@]}" --out found
  assert_failed_call_saved

  mv "$work"/tree/ctl/ctl.go{.orig,}
  explore all "${flags[@]}"
  assert_failed_call_fixed
}

@test "--resume continues a search that was killed" {
  "$VMREPLAY" explore "$scenario" --variant none --budget $budget --depth 1 --jobs 1 --out found >/dev/null 2>&1 3>&- &
  local pid=$!
  while kill -0 $pid && [[ $(wc -l <found/.live-migration-none.journal) -le 15 ]]; do sleep 0.05; done 2>/dev/null
  kill -KILL $pid || true # it may have finished already
  explore none --out found --resume --format json
  assert_equal "$output" "$(<"$whole_report")"
  assert [ ! -e found/.live-migration-none.journal ]
}

@test "--jobs does not change the results" {
  explore none --out found --format json --jobs 4
  assert_exit 1
  assert_equal "$output" "$(<"$whole_report")"
}

@test "merged shards give the same findings as one search" {
  local whole shard
  output=$(<"$whole_report")
  whole=$(json 'd[0].findings.map(f => [f.id, f.runs, f.first, f.story].join(" "))')
  for shard in 1 2 3; do
    explore none --format json --shard "$shard/3"
    assert [ "$status" -le 1 ]
    echo "$output" >"$shard.json"
  done
  vmreplay merge ./*.json --format json
  assert_exit 1
  assert_equal "$(json 'd[0].findings.map(f => [f.id, f.runs, f.first, f.story].join(" "))')" "$whole"
  assert_equal "$(json 'd[0].schedules.written + d[0].schedules.singles')" "$budget"
  vmreplay merge 1.json 2.json
  assert_exit 2
  [[ $stderr == *"expected the reports of 3 shards"* ]] || fail "$stderr"
}

@test "the JSON report has coverage and PCT statistics" {
  output=$(<"$whole_report")
  assert_equal "$(json 'd[0].coverage.rules')" "$(printf '%s\n' \
    'kube-ovn-controller: deliver VirtualMachineInstanceMigration ADDED -> AddOrUpdateVMIMigration' \
    'kube-ovn-controller: deliver VirtualMachineInstanceMigration MODIFIED -> AddOrUpdateVMIMigration' \
    'kube-ovn-controller: its own work -> AddOrUpdateVMIMigration')"
  assert [ "$(json 'd[0].coverage.perturbed')" -gt 5 ]
  assert_equal "$(json 'd[0].pct.depth')" 1
}

@test "--verbose adds statistics to the table" {
  explore wake --budget 5 --verbose
  assert_exit 0
  assert_line --regexp '^  PCT +each schedule finds a bug of depth 1 '
  assert_line --regexp '^  coverage +faults at [1-9][0-9]* of [1-9][0-9]* decision points'
}

# interrupt SIGNAL FLAG... starts a search and, once it has run some schedules, sends SIGNAL to its
# whole process group, as a terminal or a CI runner does. stdout goes to the file report, and stderr
# to the file errors.
interrupt() {
  local signal=$1
  shift
  rm -rf found errors # from the previous search
  set -m              # with job control, a background job gets its own process group
  "$VMREPLAY" explore "$scenario" --budget 1000000 --jobs 2 --out found "$@" >report 2>errors 3>&- &
  local pid=$!
  while kill -0 $pid && (($(cat found/.*.journal | wc -l) <= 20)); do sleep 0.1; done 2>/dev/null
  kill "-$signal" -- "-$pid" || fail "the search ended before the signal: $(cat report errors)"
  status=0
  wait $pid || status=$?
  set +m
}

@test "a signal to the process group stops the search of a small tree without failing the runs in progress" {
  retrying_tree
  local signal
  for signal in INT TERM; do
    interrupt $signal "${source[@]}" --variant none
    ((status == 3)) || fail "$signal: exit $status: $(cat report errors)"
    grep -q "variant none: .*, 0 failed, ended early" report || fail "$signal: $(cat report errors)"
  done
}

@test "a finding in a small patched tree is saved as a regression test" {
  load gate
  small_tree
  scenario=$work/scenarios/target.yaml
  explore without-target "${small_flags[@]}" --budget 1 --jobs 2 --out found
  assert_exit 1
  assert_line --partial "done       1 new finding, 0 known"
  grep -q "^# .*vmreplay explore .*--tree .*--patches " found/*.yaml
  replay found/*.yaml
  assert_exit 1
  assert_line --partial "variant without-target: fail, expected pass"
  vmreplay run found "${small_flags[@]}" --variant all
  assert_exit 0
}

@test "an unknown patch set" {
  load gate
  rejects 'did you mean "all"?' -- "$portmover_scenarios" "${portmover[@]}" --variant al
}

# This test links a second vmreplay.
# bats test_tags=night,builds
@test "--coverage lists the same unreached code for one and two jobs" {
  make -C "$checkout" build-cover
  VMREPLAY=$checkout/bin/vmreplay-cover
  explore wake --jobs 1 --coverage one
  assert_exit 0
  assert_line --regexp '^code: [1-9][0-9]* of [1-9][0-9]* blocks reached, see go tool cover -html=one/profile.txt$'
  assert_line --regexp '^  not all of github.com/vmreplay/vmreplay/sim/internal/packs/ovn/migration/wake.go: lines [0-9]'
  assert_line "  nothing of github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/machine/build.go"
  local one
  one=$(sed -n 's/, see .*//; /^code:/,$p' <<<"$output")
  explore wake --jobs 2 --coverage two
  assert_equal "$(sed -n 's/, see .*//; /^code:/,$p' <<<"$output")" "$one"
  vmreplay explore "$scenario" --variant wake --coverage two
  assert_exit 2
  [[ $stderr == *"expected an empty folder, or none, at two"* ]] || fail "$stderr"
}

@test "--for stops a search and prints the results so far" {
  vmreplay explore "$scenario" --variant wake --for 300ms --jobs 1
  assert_exit 0
  assert_line --partial "nothing was found before the search was stopped"
}

@test "--for continues an earlier search, and --budget does not" {
  export XDG_CACHE_HOME=$BATS_TEST_TMPDIR/cache
  local attempt
  for attempt in 1 2 4 8; do # a busy machine may need several searches until a schedule has passed
    vmreplay run "$scenario" --variant wake --for "${attempt}s" --jobs 1
    [[ $output != *"this search continues where"* ]] || break
  done
  assert_exit 0
  assert_line --regexp '^memory +live-migration: this search continues where [1-9]'
  explore wake --budget 5
  refute_line --partial "continues"
}

# rejects TEXT -- ARGUMENT... expects exit code 2, empty stdout, and one line on stderr that
# contains TEXT.
rejects() {
  local word=$1
  vmreplay explore "${@:3}"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(wc -l <<<"$stderr")" 1
  [[ $stderr == *"$word"* ]] || fail "expected \"$word\" in: $stderr"
}

@test "--coverage with a binary that has no coverage counters" { rejects "make build-cover" -- "$scenario" --variant none --coverage c; }
