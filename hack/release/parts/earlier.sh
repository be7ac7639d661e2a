# The parts of a record that hold this release's exit codes for the files of earlier releases. The scripts of those
# releases have the exit code of one command for each file; these add the other commands, --strict, and the fixed code.

# unpack RELEASE/SCRIPT extracts the files of an earlier script, now and in the test script.
unpack() {
  line "unpack $1"
  awk '
    /^-- .* --$/ { close(file); file = $2; system("mkdir -p \"$(dirname " file ")\""); next }
    file { print >file }' "$out/../$1.txtar"
}

record_earlier_scenarios() {
  local release code
  begin earlier_scenarios
  for release in 1c90397 9a7be061; do
    code=1
    [[ $release != 1c90397 ]] || code=0 # that release saved a finding as expected to fail
    enter "$release"
    unpack "$release/search"
    line "# A saved finding has the same verdict in every command, and passes with a variant that has the fix."
    step "$code" run found --variant scheduling-retry --strict
    step "$code" show found/*.yaml --variant scheduling-retry
    step "$code" matrix found
    step 0 run found --variant wake --strict
    line "# The report of one shard alone is refused."
    step 2 merge shard-1.json
    leave
  done
}

record_earlier_operators() {
  begin earlier_operators
  line "# Saved findings have the same verdicts with --strict, and in show."
  enter 1c90397
  operator
  unpack 1c90397/try
  step 0 run kept/found/widget-created --tree . --package ./cmd --binding kept/operator_test.go --strict
  leave
  enter 9a7be061
  operator
  unpack 9a7be061/try
  step 1 run _kept/found --trees _kept/trees.yaml --strict
  step 1 show _kept/found/*.yaml --trees _kept/trees.yaml
  leave
  enter c0e0abd2
  unpack c0e0abd2/places
  step 1 run _found --trees _found/_operator/trees.yaml --strict
  step 1 show _found/*.yaml --trees _found/_operator/trees.yaml
}

record_earlier_races() {
  begin earlier_races
  cp "$checkout"/fixtures/examples/suite/go.{mod,sum} .
  line "checkout fixtures/examples/suite"
  unpack 9ef5899c/races
  variable "$(sed -n 's/^env //p' "$out/../9ef5899c/races.txtar")"
  line "# Saved races fail a plain run under their IDs."
  step 1 test ./races -vet=off "$fixed_date"
  prints_saved races
  line "# Every command gives a saved race the same verdict."
  step 1 test --replay 08afc3eb
  step 1 run 08afc3eb
  step 1 show 08afc3eb
  line "# With the fixes, all pass."
  variable FIXED=all
  variable FAILING_ORDER=none
  step 0 test ./races -vet=off "$fixed_date"
  step 0 run 08afc3eb
}
