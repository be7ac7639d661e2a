# Helpers for the tests of reproduce.bats and reproduce-reports.bats.

# reproduce PROGRAM REPORT MISTAKE ARGUMENT... searches a fixture with a mistake, which may be '', for a report.
# $programs may name a folder with changed copies of the fixtures.
reproduce() {
  local program=$1 report=$2 mistake=$3
  shift 3
  [[ -f $report ]] || report=$checkout/fixtures/examples/reports/$report.md
  vmreplay reproduce --dir "${programs:-$checkout/fixtures/examples}/$program" "$report" "$@" -- "--mistake=$mistake"
}

# only_with_mistake PROGRAM MISTAKE [BUDGET] expects that the report of a mistake is reproduced, that its finding replays,
# and that the program without the mistake passes the same search. It sets $reproduced to the output of the first search.
only_with_mistake() {
  reproduce "$1" "$2" "$2" --budget "${3:-100}" --format json
  assert_exit 1
  # shellcheck disable=SC2034 # a test reads it
  reproduced=$output
  assert_equal "$(json '[d.verdict, d.reports.flatMap(r => r.findings).length, d.lines.filter(l => l.use == "waypoint" && !l.logged).length].join()')" reproduced,1,0
  vmreplay run "$(json 'd.reports[0].findings[0].id')"
  assert_exit 1
  reproduce "$1" "$2" '' --budget "${3:-100}" --format json
  assert_exit 0
  assert_regex "$(json d.verdict)" '^(recovers|not-reached)$'
}
