# reproduce on fixtures/examples/operator. reproduce-reports.bats has the other reports.

setup_file() {
  load helpers
  export programs=$BATS_FILE_TMPDIR
  cp -r "$checkout/fixtures/examples/"{operator,webapp} "$programs/"
  remove_webhook "$programs/operator"
}

setup() {
  load helpers
  load gate
  load reproduce
  cd "$BATS_TEST_TMPDIR"
}

@test "a report with a log and a dump is reproduced only with its mistake, and each time with the same result" {
  only_with_mistake operator half 10
  reproduce operator half half --budget 10 --format json
  assert_exit 1
  assert_equal "$output" "$reproduced"
}

@test "no value of a Secret reaches the output, a saved file or the page" {
  mkdir -p cache/vmreplay
  ln -s "$SHARED_BUILDS" cache/vmreplay/gate # the cache is searched below, except for the built operators
  XDG_CACHE_HOME=$PWD/cache reproduce operator deaf deaf --keep kept --report html=page.html --report junit=junit.xml --verbose
  assert_exit 1
  assert grep -rq piston-engraving kept
  printf '%s\n' "$output" "$stderr" "$(page_data page.html)" >shown.txt
  assert grep -q 'waiting for the label' shown.txt
  refute grep -rIE 'tangerine|c2VyaWFsLTc3NDEtdGFuZ2VyaW5l' .
}

@test "a line that no run reaches names the nearest run and the condition" {
  printf '```\n2026/07/08 13:05:44 DEBUG waiting for the label widget=a/b\n```\n' >report.md
  reproduce operator report.md '' --budget 3
  assert_exit 0
  assert_line 'result     not reached: no run shows all that the report does'
  assert_line --regexp '^stopped    at cmd/widgets.go:[0-9]+, which was never true$'
  assert_line --partial 'if o.mistake == "deaf" && err != nil {'
  [[ $output =~ vmreplay\ show\ ([0-9a-f]{8}) ]] || fail "expected the ID of the nearest run in: $output"
  vmreplay show "${BASH_REMATCH[1]}"
  assert_exit 0
  assert_line --regexp 'operator +create +ConfigMap'
}

@test "the search starts with the kind whose controller logs the line, or says that this controller does not run" {
  printf '{"time":"2026-08-11T06:02:19Z","level":"DEBUG","msg":"syncing the children","generation":1}\n' >report.log
  reproduce webapp report.log '' --budget 1 --verbose
  assert_exit 0
  assert_line --regexp '^skipped +NodeRule, which'
  refute_line --regexp '^added +Node ' # the NodeRule was not even tried
  assert_line 'lines      1 of 1 appear'
  cp -r "$checkout/fixtures/examples/webapp" webapp
  sed -i.bak 's/^\(.\)\(must((&controller.WebApps.*\)/\1if *mistake != "" { \2 }/' webapp/cmd/main.go
  vmreplay reproduce --dir webapp report.log
  assert_exit 0
  assert_line --regexp '^warning +the controller WebApps, which logs the line at report.log:1, does not run'
  assert_line --regexp '^blocked +.*so nothing is searched'
  assert_line --regexp '^result +not reached'
}

@test "--from-dump starts from the reported objects, and --symptom says what is wrong with the end" {
  local symptom='!configmaps().exists(c, c.metadata.name.startsWith("sprocket"))'
  sed '/^<details>/,/^<\/details>/{/DEBUG\|Internal Server/d}' "$checkout/fixtures/examples/reports/half.md" >dump.md
  reproduce operator dump.md half --from-dump --symptom "$symptom && widgets().size() == 1" --budget 2 --format json
  assert_exit 1
  assert_equal "$(json 'd.reports[0].findings.map(f => [f.cause.check, f.schedule.length].join())')" symptom,0
  reproduce operator dump.md '' --from-dump --symptom "$symptom && widgets().size() == 1" --budget 2
  assert_exit 0
}

@test "the log of another program is refused before anything is built" {
  printf 'E0101 10:00:00.000000 1 proxy.go:7] the upstream closed the tunnel early\n' >other.log
  reproduce operator other.log ''
  assert_exit 2
  assert_output --partial '1 line that nothing in the source logs'
  [[ $stderr == *'another program or version'* && $stderr != *building* ]] || fail "$stderr"
}

@test "a saved scenario is a start, and its finding is kept as a test" {
  cp -r "$checkout/fixtures/examples/operator" operator
  cd operator
  shrink_operator .
  sed -i 's/value: stale/value: ""/' config/manager/manager.yaml
  vmreplay try --budget 1 --scenario widget-created --jobs 1 --keep kept
  assert_exit 0
  sed -i 's/-mistake=/&forgets/' kept/trees.yaml
  vmreplay reproduce "$checkout/fixtures/examples/reports/forgets.md" --scenario kept/scenarios/widget-created.yaml --trees kept/trees.yaml --out kept/found
  assert_exit 1
  vmreplay run kept/found --trees kept/trees.yaml
  assert_exit 1
}
