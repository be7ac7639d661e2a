# vmreplay gate: which patch owns which scenario, and what makes the gate fail.

setup() {
  load helpers
  load gate
  small_tree
}

# cells prints the JSON report as "scenario set colour".
cells() { json 'd.runs.map(r => `${r.scenario} ${r.set} ${r.green ? "green" : "red"}`)'; }

# red_sets SCENARIO prints, on one line, the patch sets with which the scenario fails.
red_sets() { cells | awk -v s="$1" '$1 == s && $3 == "red" { print $2 }' | xargs; }

@test "a patch without a scenario is inert, and fails the gate unless --allow-inert lists it" {
  gate "${small_flags[@]}" --scenarios "$work/scenarios/source.yaml"
  assert_exit 1
  assert_line --regexp '^target +nothing: inert$'
  assert_line --regexp '^inert-patch: .*0002-target.diff changes no verdict: its changed lines ran in source, .*vmreplay new scenario target'
  gate "${small_flags[@]}" --scenarios "$work/scenarios/source.yaml" --allow-inert target --format json
  assert_exit 0
  assert_equal "$(red_sets source)" 'none only-target'
  assert_equal "$(json 'd.patches.map(p => p.patch + ": " + p.owns.join(" "))')" $'source: source\ntarget: '
}

@test "a patch that no scenario reaches costs no run, and the results are those of --no-reuse" {
  sed -i 's/Target())/"node-b")/' "$work/binding_test.go"
  rm "$work/scenarios/target.yaml"
  small_gate --format json
  assert_exit 1
  assert_output --partial 'no scenario ran its changed lines in ctl/ctl.go'
  assert_regex "$stderr" 'reused 2 of 4 runs'
  local first=$output
  small_gate --format json --no-reuse
  assert_equal "$output" "$first"
  refute_regex "$stderr" reused
}

@test "a control scenario that turns red fails the gate" {
  small_scenario idle 'true'
  sed -i "s/eventually: 'true'/never: 'port(\"vm.default\").options[\"requested-chassis\"] == \"node-a,node-b\"'/; /within/d" "$work/scenarios/idle.yaml"
  small_gate
  assert_exit 1
  assert_line --partial 'control: idle is a control, but red with patch set all'
}

@test "an unexpected verdict fails the gate" {
  sed -i 's/without-source/without-target/' "$work/scenarios/source.yaml"
  small_gate
  assert_exit 1
  assert_line --partial 'verdict: source, patch set only-target: expected green, found red by moved'
}

@test "a scenario without verdicts may fail only without its fix" {
  sed -i '/^verdicts/,$d' "$work"/scenarios/*.yaml
  small_gate
  assert_exit 0
  assert_line --regexp '^source +source$'
  rm "$work/patches/0002-target.diff"
  small_gate
  assert_exit 1
  assert_line --partial 'verdict: target, patch set only-source: expected green, found red by moved'
  refute_line --partial 'verdict: source'
}

@test "--variants chooses the patch sets" {
  small_gate --variants none,all --format json
  assert_exit 0
  assert_equal "$(json '[...new Set(d.runs.map(r => r.set))]')" $'none\nall'
  small_gate --variants each-owt
  assert_rejected 'each-owt' 'did you mean "each-out"'
}

@test "--format markdown and junit work, and an unknown format is rejected" {
  small_gate --format markdown
  assert_exit 0
  assert_line '| source | red | green | red | green |'
  assert_line '| target | target |'
  small_gate --format junit
  assert_exit 0
  assert_line --partial 'classname="gate.every patch changes a verdict" name="source"'
  small_gate --format yaml
  assert_rejected '--format' 'yaml'
}

@test "--report writes files for the same runs and does not change stdout" {
  small_gate
  local printed=$output
  small_gate --report "html=$work/gate.html,junit=$work/gate.xml,json=$work/gate.json" \
    --report "trace=$work/trace.json,markdown=$work/gate.md"
  assert_exit 0
  grep -q '"ph":"X"' "$work/trace.json" || fail "no slices: $(head -c 200 "$work/trace.json")"
  grep -q 'only-source' "$work/gate.md" || fail "$(cat "$work/gate.md")"
  assert_equal "$output" "$printed"
  grep -q '<!doctype html>' "$work/gate.html" || fail "no page: $(head -c 200 "$work/gate.html")"
  local set index
  index=$(page_data "$work/gate.html")
  for set in none only-source only-target all; do
    grep -q "name=\"$set\"" "$work/gate.xml" || fail "no case of $set in $(cat "$work/gate.xml")"
    [[ $index == *"\"$set\""* ]] || fail "the page does not show $set: $index"
  done
  # The replay command includes the source tree.
  grep -q -- '--tree' "$work/gate.json"
}

@test "a patch in --allow-inert that changes a verdict fails the gate, which still writes its reports" {
  run --separate-stderr "$checkout/hack/gate.sh" "${small_flags[@]}" --scenarios "$work/scenarios" \
    --allow-inert source --report "junit=$work/gate.xml,html=$work/gate.html"
  assert_exit 1
  assert_line --partial 'listed under --allow-inert, but changes the verdict of source'
  [[ -s $work/gate.html && -s $work/gate.xml ]]
  grep -q '<testsuites [^>]*failures="1"' "$work/gate.xml"
  grep -q 'listed under --allow-inert' "$work/gate.xml"
  small_gate --report "jnit=$work/other.xml"
  assert_rejected --report junit
  [[ ! -e $work/other.xml ]]
}

@test "a second run builds nothing and prints the same output" {
  # Other tests build the same tree, so start from an empty cache.
  export XDG_CACHE_HOME=$BATS_TEST_TMPDIR/cache
  count_builds
  small_gate --variants all
  assert_exit 0
  local first=$output
  assert_equal "$(wc -l <"$builds")" 1
  small_gate --variants all
  assert_exit 0
  assert_equal "$output" "$first"
  assert_equal "$(wc -l <"$builds")" 1
}

@test "--isolate and --jobs do not change the results" {
  small_gate --format json
  local first=$output
  small_gate --format json --isolate
  assert_equal "$output" "$first"
  small_gate --format json --jobs 4
  assert_equal "$output" "$first"
}

@test "the gate passes when each patch owns a scenario, and leaves a read-only tree with relative paths untouched" {
  (cd "$work/tree" && git init -q && git add . && git -c user.name=x -c user.email=x@example.org commit -qm x)
  chmod -R a-w "$work/tree"
  local before after
  before=$(snapshot "$work/tree")
  cd "$work/scenarios"
  run --separate-stderr "$checkout/hack/gate.sh" --tree ../tree --package ctl --binding ../binding_test.go --patches '../patches/*.diff' --scenarios .
  after=$(snapshot "$work/tree")
  chmod -R u+w "$work/tree"
  assert_exit 0
  assert_line --regexp '^source +source$'
  assert_line --regexp '^target +target$'
  assert_equal "$after" "$before"
  assert_equal "$(git -C "$work/tree" status --porcelain)" ""
}

@test "the gate writes only to --out and the caches" {
  local before
  mkdir "$BATS_TEST_TMPDIR/tmp"
  before=$(snapshot "$work")
  TMPDIR=$BATS_TEST_TMPDIR/tmp small_gate --out "$BATS_TEST_TMPDIR/report.md" --format markdown
  assert_exit 0
  assert_equal "$output" ""
  assert_equal "$(snapshot "$work")" "$before"
  assert_equal "$(ls -A "$BATS_TEST_TMPDIR/tmp")" ""
  grep -q '| source |' "$BATS_TEST_TMPDIR/report.md"
}

@test "run accepts a source tree and one patch set" {
  vmreplay run "${small_flags[@]}" "$work/scenarios" --verbose
  assert_exit 0
  assert_line --regexp '^source +all +pass +expected'
  vmreplay run "${small_flags[@]}" --variant only-source "$work/scenarios" --verbose
  assert_exit 0
  assert_line --regexp '^target +only-source +fail +expected'
  vmreplay run "${small_flags[@]}" --variant only-sauce "$work/scenarios"
  assert_rejected only-sauce 'did you mean "only-source"'
}

@test "the printed replay command works for a source tree" {
  vmreplay run "${small_flags[@]}" --variant none "$work/scenarios/source.yaml" --verbose
  assert_exit 0
  local replay
  replay=$(grep -o 'vmreplay show .*' <<<"$output")
  run bash -c "${replay/#vmreplay/\"\$VMREPLAY\"}"
  assert_success
  assert_line --regexp 'small +start'
  assert_line --partial 'set-migrate-options'
}

@test "validate checks a scenario for a source tree without the tree, but run needs it" {
  vmreplay validate "$work/scenarios"
  assert_exit 0
  vmreplay run "$work/scenarios"
  assert_exit 2
  assert_equal "$stderr" "--tree: expected the folder of a controller's source, found nothing, and no vmreplay.yaml that names one: vmreplay init writes it"
}

@test "bind writes a binding and never overwrites a file" {
  vmreplay bind --tree "$checkout/fixtures/examples/tree" --package ./migration --out "$work/new_test.go"
  assert_exit 0
  grep -q '^package migration$' "$work/new_test.go"
  vmreplay bind --tree "$checkout/fixtures/examples/tree" --package ./migration --out "$work/new_test.go"
  assert_rejected 'already exists: nothing was written'
}
