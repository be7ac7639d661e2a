# Report files (--report), terminal output, and the commands explain, new, schema and watch.

setup() {
  load helpers
  file=$(new_scenario)
  out=$BATS_TEST_TMPDIR/out
  one_run=("$(ovn_scenario target-pod-not-created)" --variant none)
}

# make_it_fail makes the scenario fail for every variant, although its verdicts expect a pass.
make_it_fail() { impossible_check >>"$file"; }

# get URL [HOST] prints the status code and the body of the response.
get() {
  node -e '
    const [url, host] = process.argv.slice(1);
    require("http").get(url, { headers: host ? { host } : {} }, (r) => { console.log(r.statusCode); r.pipe(process.stdout); });
  ' "$@"
}

# rejects WORD... -- ARGUMENT... expects exit code 2, empty stdout, and one line on stderr that
# contains each word.
rejects() {
  local words=() word
  while [[ $1 != -- ]]; do words+=("$1"); shift; done
  shift
  vmreplay "$@"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(wc -l <<<"$stderr")" 1
  for word in "${words[@]}"; do
    [[ $stderr == *"$word"* ]] || fail "expected \"$word\" in: $stderr"
  done
}

@test "run writes all reports at once and prints the name of each file" {
  vmreplay run "${one_run[@]}" --report "html=$out/r.html,junit=$out/j.xml,trace=$out/t.json" --report "markdown=$out/s.md,json=$out/r.json"
  assert_exit 0
  assert_equal "$(ls "$out")" "$(printf '%s\n' j.xml r.html r.json s.md t.json)"
  assert_equal "$stderr" "$(printf "wrote $out/%s\n" r.html j.xml t.json s.md r.json; echo 'vmreplay: passed')"
  [[ $output == *"1 run: 1 as expected"* ]]
}

@test "the same runs give identical reports, and --quiet prints only the totals" {
  local n
  for n in 1 2; do
    vmreplay run "${one_run[@]}" --quiet --report "html=$out/$n.html,trace=$out/$n.json"
    assert_exit 0
    assert_equal "$output" "1 run: 1 as expected, 0 unexpected"
    assert_equal "$stderr" ""
  done
  cmp "$out/1.html" "$out/2.html"
  cmp "$out/1.json" "$out/2.json"
}

@test "matrix and explore write every report, too" {
  local command every="html=$out/r.html,junit=$out/j.xml,trace=$out/t.json,markdown=$out/s.md,json=$out/r.json" name
  for command in "matrix $(ovn_scenario same-node)" "explore $(ovn_scenario same-node) --variant wake --budget 5 --jobs 1"; do
    rm -rf "$out"
    # shellcheck disable=SC2086
    vmreplay $command --report "$every"
    assert_exit 0
    assert_equal "$(ls "$out")" "$(printf '%s\n' j.xml r.html r.json s.md t.json)"
    for name in "$out"/*; do grep -q same-node "$name" || fail "$name does not mention the scenario"; done
  done
}

@test "explore reports what it found, with the shortest schedule" {
  vmreplay explore "$(ovn_scenario live-migration)" --variant scheduling-retry --budget 5 --jobs 2 --out "$out" \
    --report "junit=$out/j.xml,html=$out/r.html"
  assert_exit 1
  grep -q 'classname="kube-ovn.live-migration, ' "$out/j.xml"
  grep -q '^faults:$' "$out/j.xml"
  grep -q "^vmreplay run $out/live-migration.*\.yaml --variant scheduling-retry$" "$out/j.xml"
  run xmllint --noout --schema "$checkout/hack/browser/junit.xsd" "$out/j.xml"
  assert_success
  [[ $(page_data "$out/r.html") == *'"fault":"comes 20ms late"'* ]]
}

@test "the JUnit report matches its schema, with and without failures" {
  make_it_fail
  vmreplay run "$file" --report "junit=$out/red.xml"
  assert_exit 1
  vmreplay run "${one_run[@]}" --report "junit=$out/green.xml"
  assert_exit 0
  grep -q '<failure message="fail, expected pass"' "$out/red.xml"
  run xmllint --noout --schema "$checkout/hack/browser/junit.xsd" "$out/red.xml" "$out/green.xml"
  assert_success
  echo '<testsuites><testcase/></testsuites>' >"$out/bad.xml"
  run xmllint --noout --schema "$checkout/hack/browser/junit.xsd" "$out/bad.xml"
  assert_failure
}

@test "the trace has processes, threads, slices and flows" {
  "$VMREPLAY" run "${one_run[@]}" -q --report "trace=$out/t.json" 2>/dev/null
  output=$(<"$out/t.json")
  assert_equal "$(json '[...new Set(d.traceEvents.map((e) => e.ph))].sort().join("")')" MXbefis
  assert_equal "$(json 'd.traceEvents.filter((e) => e.name === "process_name").map((e) => e.args.name)')" \
    "$(printf 'target-pod-not-created, none: %s\n' scenario 'API server' kube-ovn-controller)"
}

@test "the Markdown summary has the matrix and the replay commands of unexpected runs" {
  make_it_fail
  vmreplay run "$file" --report "markdown=$out/s.md"
  assert_exit 1
  grep -Fq '| idle | **red!** | **red!** | **red!** | **red!** | **red!** |' "$out/s.md"
  grep -Fq "vmreplay show $file --variant none --seed 1" "$out/s.md"
}

@test "GitHub annotations point to the line of the check" {
  make_it_fail
  vmreplay run "$file" --variant none --report github
  assert_exit 1
  assert_equal "$(cut -d: -f1-3 <<<"$stderr")" "::error file=$file,line=14,col=5,title=idle%2C variant none%3A fail%2C expected pass
vmreplay: failed: see above"
}

@test "a report whose path is a device" { rejects 'is not a regular file' -- run "$file" --report trace=/dev/null; }
@test "control characters in a path are escaped" {
  local odd=$BATS_TEST_TMPDIR/$'odd\e[31m\n::error::x'
  mkdir "$odd"
  sed 's/until: 10s/until: tomorrow/' "$file" >"$odd/idle.yaml"
  rejects 'odd\x1b[31m\x0a::error::x/idle.yaml:10:8: ' -- run "$odd/idle.yaml"
  cp "$file" "$odd/idle.yaml"
  vmreplay run "$odd/idle.yaml" --variant none --report "html=$odd/r.html"
  assert_exit 0
  assert_equal "$stderr" "wrote $BATS_TEST_TMPDIR/odd\x1b[31m\x0a::error::x/r.html
vmreplay: passed"
  vmreplay validate "$odd/idle.yaml" --verbose
  assert_equal "${lines[0]}" "$BATS_TEST_TMPDIR/odd\x1b[31m\x0a::error::x/idle.yaml: valid, for 5 variants of kube-ovn"
}

@test "a report in a folder without write access" {
  mkdir "$out"
  chmod 555 "$out"
  if [[ $(id -u) -eq 0 ]]; then
    # root can write to any ordinary folder, but not to /proc.
    rejects 'cannot be written' -- run "$file" --report "html=/proc/report.html"
  else
    rejects 'permission denied' -- run "$file" --report "html=$out/r.html"
  fi
}

@test "a full disk leaves neither the old report, which may be green, nor a partial one" {
  mkdir "$out"
  echo old >"$out/r.html"
  # A file size limit of two blocks fails a write in the same way as a full disk.
  run --separate-stderr bash -c "trap '' XFSZ; ulimit -f 2; exec \"\$@\"" bash "$VMREPLAY" run "$file" --quiet --report "html=$out/r.html"
  assert_exit 2
  [[ $stderr == *"$out/r.html was not written: file too large"* ]] || fail "$stderr"
  assert_equal "$(ls -A "$out")" ""
}

# In sim/cmd/vmreplay, TestSkeletonsRun has every controller, and TestBadNewScenariosAreRejected the bad names.
@test "a new scenario runs, and is never overwritten" {
  cd "$BATS_TEST_TMPDIR"
  vmreplay new scenario my-kube-ovn --controller kube-ovn
  assert_exit 0
  vmreplay run my-kube-ovn.yaml -q
  assert_exit 0
  grep -q ovn/pending-migration my-kube-ovn.yaml
  # YAML would parse this name as a number unless it is quoted.
  vmreplay new scenario 1234
  vmreplay run 1234.yaml -q
  assert_exit 0
  run grep -c 'ovn\|^controllers' 1234.yaml
  assert_output 0
  vmreplay new scenario my-tree --controller tree --process mover
  run grep -c 'mover' my-tree.yaml
  assert_output 2
  rm my-tree.yaml
  vmreplay new scenario my-tree --controller tree
  assert_exit 0
  assert_line 'vmreplay run --tree DIR --package ./PKG --binding FILE my-tree.yaml'
  vmreplay validate my-tree.yaml
  assert_exit 0
  rejects 'my-tree.yaml already exists' -- new scenario my-tree
}

@test "on a terminal, an error shows the source line and a caret" {
  command -v script >/dev/null || fail "the command script is missing"
  sed -i 's/until: 10s/until: tomorrow/' "$file"
  run script -qec "'$VMREPLAY' run '$file'" /dev/null
  [[ $output == *"idle.yaml:10:8: "* ]] || fail "$output"
  [[ $output == *'   10 | until: tomorrow'* ]] || fail "$output"
  [[ $output == *'      |        ^'* ]] || fail "$output"
}

@test "a table fits a 40-column terminal, as far as names can be shortened" {
  run script -qec "stty cols 40; '$VMREPLAY' matrix '$(ovn_scenario same-node)'" /dev/null
  local line
  while IFS= read -r line; do
    line=${line##*$'\r['} # strip the progress bar
    ((${#line} <= 42)) || [[ $line == *as\ expected* ]] || fail "too wide: $line"
  done < <(tr -d '\r' <<<"$output" | sed 's/\x1b\[[0-9;]*m//g' | grep -v '^\[')
}

@test "show offers the page of a finding on a terminal, and writes it" {
  cd "$BATS_TEST_TMPDIR"
  export XDG_CACHE_HOME=$PWD/cache
  vmreplay run scenarios/ovn/live-migration.yaml --variant scheduling-retry --budget 5 --jobs 1
  local id offer
  id=$(sed -n 's/^ *Replay  *vmreplay run //p' <<<"$output")
  offer="vmreplay show $id --report html=finding.html"
  run script -qec "TERM=xterm '$VMREPLAY' show $id --brief" /dev/null
  assert_output --partial "$offer"

  vmreplay ${offer#vmreplay }
  assert_exit 1
  assert_equal "$stderr" 'wrote finding.html'
  page_data finding.html | grep -q '"scenario":"live-migration'
  vmreplay show "$id" --report html=finding.html --object Pod
  assert_exit 2
  assert_regex "$stderr" 'found --object'
}

@test "a timeline is printed as paragraphs on a 40-column terminal" {
  run script -qec "stty cols 40; '$VMREPLAY' show '${one_run[0]}' --variant none" /dev/null
  local line count=0
  while IFS= read -r line; do
    # Paths and commands are not wrapped, so that they can be copied.
    ((${#line} <= 40)) || [[ $line =~ ^\ *[^\ ]+$ ]] || [[ $line == "  vmreplay show "* ]] || fail "too wide: $line"
    count=$((count + 1))
  done < <(tr -d '\r' <<<"$output" | sed 's/\x1b\[[0-9;]*m//g; s/…/./g')
  ((count > 40)) || fail "$output"
  assert_output --partial '0.001000s kube-ovn-controller list'
}

@test "the results of explore fit a 40-column terminal" {
  local search="'$VMREPLAY' explore --budget 5 --jobs 1 --quiet --variant scheduling-retry --out '$BATS_TEST_TMPDIR/found' '$(ovn_scenario live-migration)'"
  run script -qec "stty cols 40; $search" /dev/null
  local line count=0
  while IFS= read -r line; do
    # Single words and replay commands are not wrapped.
    ((${#line} <= 40)) || [[ $line =~ ^\ *[^\ ]+$ ]] || [[ $line == "   Replay   vmreplay run "* ]] || fail "too wide: $line"
    count=$((count + 1))
  done < <(tr -d '\r' <<<"$output" | sed 's/…/./g')
  ((count > 20)) || fail "$output"
  assert_line --regexp '^   Replay   vmreplay run [0-9a-f]{8}[[:space:]]*$'
}

@test "reports are written even if the pipe on stdout is closed early" {
  cd "$BATS_TEST_TMPDIR"
  ("$VMREPLAY" run "$(ovn_scenario live-migration)" -v --report json=all.json,html=all.html || true) 2>/dev/null | head -1 >/dev/null
  run node -e 'console.log(JSON.parse(require("fs").readFileSync("all.json")).ok)'
  assert_output true
  assert [ -s all.html ]
}

# wait_for FILE TEXT waits up to 20 seconds for FILE to contain TEXT.
wait_for() { timeout 20 bash -c "until grep -q -- '$2' '$1'; do sleep 0.1; done" || fail "no \"$2\" in: $(cat "$1")"; }

@test "watch replays changed scenarios and shows errors" {
  cp "$file" "$BATS_TEST_TMPDIR/good.yaml"
  sed 's/name: idle/name: other/' "$file" >"${file%/*}/other.yaml"
  "$VMREPLAY" watch "$tree/scenarios" >"$BATS_TEST_TMPDIR/watch.out" 2>"$BATS_TEST_TMPDIR/watch.err" 3>&- &
  local pid=$! url
  # save replaces the scenario atomically, as editors do. watch would report a partial file.
  save() { cat >"$file.new" && mv "$file.new" "$file"; }
  wait_for "$BATS_TEST_TMPDIR/watch.out" 'the report is at'
  url=$(sed -n 's/^the report is at //p' "$BATS_TEST_TMPDIR/watch.out")
  # This is the page's long poll, which returns when the report changes.
  get "${url}live?seen=1" >"$BATS_TEST_TMPDIR/live" 3>&- &
  sed 's/Nothing happens/Nothing at all happens/' "$BATS_TEST_TMPDIR/good.yaml" | save
  wait_for "$BATS_TEST_TMPDIR/live" 205
  # There are two scenarios with five variants each, and only one has changed.
  assert_equal "$(grep '^replayed ' "$BATS_TEST_TMPDIR/watch.out")" \
    "$(printf 'replayed %s of 10 runs: 10 as expected, 0 unexpected\n' 10 5)"
  echo 'unknown: 1' >>"$file"
  wait_for "$BATS_TEST_TMPDIR/watch.err" 'unknown field'
  get "$url" >"$BATS_TEST_TMPDIR/page"
  grep -q 'id="problem"' "$BATS_TEST_TMPDIR/page"
  assert_equal "$(get "$url" somewhere.example | head -1)" 421
  # An error is printed once, and disappears from the page when the file is fixed.
  save <"$BATS_TEST_TMPDIR/good.yaml"
  timeout 20 bash -c "until ! node -e 'require(\"http\").get(\"$url\", (r) => r.pipe(process.stdout))' | grep -q 'id=\"problem\"'; do sleep 0.1; done"
  assert_equal "$(wc -l <"$BATS_TEST_TMPDIR/watch.err")" 1
  rm "$file"
  wait_for "$BATS_TEST_TMPDIR/watch.out" 'replayed 0 of 5 runs'
  rm "${file%/*}/other.yaml"
  wait_for "$BATS_TEST_TMPDIR/watch.err" 'no scenario'
  kill -0 "$pid" || fail "watch exited when its files were removed"
  save <"$BATS_TEST_TMPDIR/good.yaml"
  wait_for "$BATS_TEST_TMPDIR/watch.out" 'replayed 5 of 5 runs'
  kill -INT "$pid"
  wait "$pid"
}

@test "watch replays a scenario when only a CRD has changed" {
  cd "$BATS_TEST_TMPDIR"
  cp "$checkout/fixtures/examples/operator/config/crd/widgets.yaml" .
  cat >>"$file" <<'END'
timeline:
  - {at: 1s, apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: w, namespace: default}, spec: {size: 1}}}
  - {at: 2s, patch: {kind: Widget, name: default/w, merge: {spec: {size: 3}}}}
END
  timeout --foreground 60 "$VMREPLAY" watch "$file" --variant none --crds widgets.yaml >watch.out 2>&1 3>&- &
  local pid=$!
  wait_for watch.out 'replayed 1 of 1 runs: 1 as expected'
  sed -i 's/maximum: 5/maximum: 2/' widgets.yaml # the API server now rejects the patch
  wait_for watch.out 'replayed 1 of 1 runs: 0 as expected'
  kill -INT "$pid"
  wait "$pid"
}

@test "watch can be interrupted before its first report" {
  "$VMREPLAY" watch "$checkout/scenarios" >"$BATS_TEST_TMPDIR/watch.out" 2>"$BATS_TEST_TMPDIR/watch.err" 3>&- &
  local pid=$!
  # watch listens before it runs anything, and handles signals from then on.
  timeout 20 bash -c "until ls -l /proc/$pid/fd | grep -q socket:; do sleep 0.1; done"
  kill -INT "$pid"
  wait "$pid"
  assert_equal "$(cat "$BATS_TEST_TMPDIR/watch.out" "$BATS_TEST_TMPDIR/watch.err")" ""
}

@test "watch serves on loopback only" { rejects 'expected a loopback address' -- watch "$tree" --listen 0.0.0.0:0; }
