# The command lines in the README of release 464d807 still work, on that release's scenarios,
# fixtures, bindings and patches. sim/internal/packs/legacy_test.go checks the verdicts of its 110 scenarios
# for the built-in controllers.

setup_file() {
  load helpers
  load gate
  GOMODCACHE=$(go env GOMODCACHE) # HOME changes below
  export GOMODCACHE
}

# Each test starts in a directory that has the old fixtures but no scenarios/vmim, like a current
# checkout. ~/portmover is the example controller.
setup() {
  load helpers
  old=$checkout/fixtures/releases/464d807
  export HOME=$BATS_TEST_TMPDIR/home PATH=$BATS_TEST_TMPDIR/work/bin:$PATH
  mkdir -p "$HOME" "$BATS_TEST_TMPDIR/work/"{bin,fixtures}
  cd "$BATS_TEST_TMPDIR/work"
  ln -s "$VMREPLAY" bin/vmreplay
  ln -s "$checkout/hack" hack
  cp -r "$old/fixtures/"{tree,manager,bindings,patches} fixtures/
  cp -r fixtures/tree "$HOME/portmover"
}

# use_compiled_versions gives the example controller the module versions that other tests have compiled. Only that of logr
# differs, and nearly every library imports it. The nightly test keeps the old version.
use_compiled_versions() {
  cp "$checkout"/fixtures/examples/tree/go.{mod,sum} fixtures/tree/
  cp "$checkout"/fixtures/examples/tree/go.{mod,sum} "$HOME/portmover/"
}

# line START prints the one command of the old README that starts with START.
line() {
  local found
  found=$(sed -E 's/^ *(\$ |- run: )?//' "$old/README.md.txt" | awk -v start="$1" 'index($0, start) == 1')
  [[ -n $found && $found != *$'\n'* ]] || fail "expected one command that starts with '$1', found: $found"
  echo "$found"
}

# old_command START STATUS [ARGS] runs that command, with ARGS appended, and checks its exit status.
old_command() {
  local command
  command=$(line "$1")
  run --separate-stderr bash -c "$command ${3:-}"
  assert_exit "$2"
}

# assert_rows START COUNT compares the first rows below the table's header with those in the README.
assert_rows() {
  local want
  want=$(grep -F -A"$(($2 + 1))" -- "\$ $1" "$old/README.md.txt" | tail -n "$2" | sed 's/^ *//' | tr -s ' ' | sort)
  assert_equal "$(sed -n "2,$(($2 + 1))p" <<<"$output" | tr -s ' ' | sort)" "$want"
}

# assert_note TEXT checks that stderr has exactly one deprecation note, which contains TEXT.
assert_note() {
  assert_equal "$(grep -c '^note: these deprecated names' <<<"$stderr")" 1
  [[ $stderr == *"$1"* ]] || fail "the note lacks '$1': $stderr"
  refute_output --partial "deprecated names"
}

@test "464d807: matrix prints the verdicts in its README" {
  old_command 'bin/vmreplay matrix scenarios/vmim/' 0
  assert_rows 'bin/vmreplay matrix scenarios/vmim/' 6
}

@test "464d807: run and show explain the dropped key" {
  old_command 'bin/vmreplay run scenarios/vmim/' 0
  assert_output --partial "default/migration was dropped"
  old_command 'bin/vmreplay show scenarios/vmim/' 0
  assert_output --partial "default/virt-launcher-vm-target"
  old_command 'vmreplay show scenarios/vmim/' 0
}

@test "464d807: one note on stderr gives the new names" {
  vmreplay run "$old/scenarios/kvvm/case-03-vm-affinity.yaml" --variant level --quiet
  assert_note 'controller type "kvvm" is now "deckhouse"'
  assert_note 'kind "DeckhouseVirtualMachine" is now "VirtualMachine.virtualization.deckhouse.io"'
  vmreplay run scenarios/vmim/same-node.yaml --jobs 2 --format json
  assert_exit 0
  assert_note 'directory "vmim" is now "ovn"'
  vmreplay run scenarios/ovn/same-node.yaml
  assert_equal "$stderr" "vmreplay: passed"
}

@test "464d807: --controller and explain take the old names" {
  vmreplay run scenarios/ovn/same-node.yaml --controller vmim --variant wake
  assert_exit 0
  assert_note 'controller type "vmim" is now "kube-ovn"'
  vmreplay new scenario mine --controller vmim
  assert_exit 0
  grep -q 'type: kube-ovn' mine.yaml
  for word in hold kvvm DeckhouseVirtualMachine vmim/two-nodes standIns informerClock; do
    vmreplay explain "$word"
    assert_exit 0
  done
}

@test "464d807: explore finds schedules that replay" {
  cp -r "$old/scenarios" .
  old_command 'vmreplay explore scenarios/vmim/' 1 '--budget 5 --jobs 1'
  vmreplay run found --variant scheduling-retry --verbose
  assert_output --partial "is-set-up"
}

@test "464d807: new scenario, then watch" {
  cp -r "$old/scenarios" .
  old_command 'vmreplay new scenario ' 0
  local log=$BATS_TEST_TMPDIR/watch.log pid
  bash -c "exec $(line 'vmreplay watch ')" >"$log" 2>&1 3>&- &
  pid=$!
  until grep -q 'http://' "$log"; do
    kill -0 "$pid" || fail "$(cat "$log")"
    sleep 0.1
  done
  kill -INT "$pid"
  wait "$pid"
}

@test "464d807: the CI step writes its reports" {
  old_command 'bin/vmreplay run --jobs 2 ' 0 'scenarios/ovn/same-node.yaml --variant wake'
  assert_equal "$(ls out)" "$(printf '%s\n' junit.xml report.html summary.md)"
}

@test "464d807: bind, run and explore work on one scenario of a source tree" {
  use_compiled_versions
  mkdir scenarios
  cp fixtures/tree/scenarios/target-pod-not-created.yaml scenarios/
  cp -r fixtures/patches .
  old_command 'vmreplay bind ' 0
  cp fixtures/bindings/portmover_test.go.txt binding_test.go
  old_command 'vmreplay run --tree ' 0
  # The patches retry, and a search waits for a retry. Without them, the key is dropped.
  old_command 'vmreplay explore scenarios/ --tree ' 0 '--budget 20 --jobs 1'
  old_command 'vmreplay explore scenarios/ --tree ' 1 '--budget 2 --jobs 1 --variant none'
}

@test "464d807: gate prints the verdicts in its README" {
  use_compiled_versions
  # The name of a binding is part of a binary. With one name, all commands share their binaries.
  cp fixtures/bindings/portmover_test.go.txt binding_test.go
  old_command 'hack/gate.sh --tree fixtures/tree ' 0 '--binding binding_test.go'
  assert_rows 'hack/gate.sh --tree fixtures/tree ' 6
  cp -r fixtures/tree/scenarios fixtures/patches "$HOME/portmover" .
  old_command 'hack/gate.sh --tree portmover ' 0 '--allow-inert name-the-phase --variants none,each-out,all'
  grep -q retry-missing-pod gate.md
}

# This test compiles that release's module versions.
# bats test_tags=night,builds
@test "464d807: its controller-runtime binding gives the written verdicts" {
  vmreplay gate --tree fixtures/manager --package ./annotate --binding fixtures/bindings/nodenote_test.go.txt \
    --patches 'fixtures/manager/patches/*.diff' --scenarios fixtures/manager/scenarios \
    --variants none,each-out,all --allow-inert name-the-writing
  assert_exit 0
}
