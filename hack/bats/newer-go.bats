# Code that is newer than vmreplay: the syntax of a later Go, client-go of a later Kubernetes, and an experimental option of
# controller-runtime. The suites compile client-go again, which takes minutes.

# bats file_tags=night,builds

setup() {
  load helpers
  load gate
  export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
  unset GITHUB_BASE_REF
  versions=$checkout/fixtures/examples/suite/versions
}

# These arguments run fixtures/examples/operator briefly, and without its mistake.
brief=(--budget 1 --histories 0 --jobs 1 -- -mistake=)

use_next_go() {
  GOTOOLCHAIN=$(sed -n 's/^toolchain //p' "$versions/next.mod")
  export GOTOOLCHAIN
}

# enter_suite enters a copy of the suites with the Go and the modules of next.mod.
enter_suite() {
  cp -r "$checkout/fixtures/examples/suite" "$tree"
  cd "$tree"
  cp "$versions/next.mod" go.mod
  cp "$versions/next.sum" go.sum
  use_next_go
  go mod download
}

# enter_operator enters a new repository whose operator gets the age in its status from the method ages.Young, in the file
# cmd/ages.go. The content of that file is on stdin.
enter_operator() {
  cp -r "$checkout/fixtures/examples/operator" "$tree"
  cd "$tree"
  shrink_operator .
  cat >cmd/ages.go
  sed -i 's/"age": "new"/"age": ages{}.Young("new")/' cmd/widgets.go
  grep -qF 'ages{}.Young' cmd/widgets.go
}

commit() {
  git init --quiet
  git add --all
  git -c user.name=test -c user.email=test@example.com commit --quiet --message "Add the operator"
}

# fully_patched_test CODE ARGUMENT... runs vmreplay test, and expects the exit code and no warning about the build.
fully_patched_test() {
  vmreplay test --date 2026-05-01 -vet=off "${@:2}"
  assert_exit "$1"
  refute_stderr --partial 'is left out'
  refute_stderr --partial 'has not been tested'
}

# assert_races CLASS:NAME:FUNCTION... expects exactly these races of testdata/races in a JSON report.
assert_races() {
  local race class name function
  run -0 json 'd[0].findings.map(f => f.race.class + " " + f.code[0].at[0])'
  for race in "$@"; do
    IFS=: read -r class name function <<<"$race"
    assert_line "$class $(grep -n "// race: $name\$" testdata/races/*.go | cut -d: -f1,2) $function"
  done
  assert_equal "${#lines[@]}" $#
}

@test "try counts a generic method, and diff compares it" {
  enter_operator <<'END'
package main

type ages struct{}

func (ages) Young[S ~string](word S) S {
	return word
}
END
  use_next_go
  sed -i 's/^go .*/go 1.27/' go.mod
  commit
  vmreplay try --coverprofile "$BATS_TEST_TMPDIR/profile" "${brief[@]}"
  assert_exit 0
  refute_stderr --partial 'cannot parse'
  assert grep -qE '/cmd/ages.go:[0-9.,]+ 1 1$' "$BATS_TEST_TMPDIR/profile"

  sed -i 's/return word/return word + "er"/' cmd/ages.go
  vmreplay diff HEAD --fail-on-difference --min-changed-lines 100 --format json "${brief[@]}"
  assert_exit 1
  assert_equal "$(json 'd.change.functions.map(f => `${f.name} ${f.outcome} ${f.lines.ran}`)')" 'ages.Young differs 2'
}

# No released Go has syntax that vmreplay cannot read. Deep nesting stands in for it: the compiler accepts any depth, and go/parser
# only 100,000 levels.
@test "a file that only the compiler can parse gives try and diff no verdict" {
  local levels
  levels=$(printf '%*s' 100001 '')
  enter_operator <<END
package main

type ages struct{}

func (ages) Young(word string) string {
	return word
}

const nested = $(tr ' ' '(' <<<"$levels")1$(tr ' ' ')' <<<"$levels")
END
  commit
  for _ in built cached; do
    vmreplay try --min-coverage 1 "${brief[@]}"
    assert_exit 3
    assert_output --partial 'no verdict: vmreplay cannot parse cmd/ages.go'
    assert_output --regexp 'cmd/ages.go:9:[0-9]+: '
    assert_output --partial "$(go version "$VMREPLAY" | sed 's/.* //')"
  done

  sed -i 's/return word/return "" + word/' cmd/ages.go
  vmreplay diff HEAD --min-changed-lines 100 --format json "${brief[@]}"
  assert_exit 3
  assert_regex "$(json 'd.change.headline')" '^the changed functions are unknown; .*vmreplay cannot parse cmd/ages.go'
}

@test "a suite and its search work with client-go 0.38" {
  enter_suite
  assert_regex "$(go list -m k8s.io/client-go)" ' v0\.38\.'
  for _ in first again; do
    fully_patched_test 0 -count=1 ./controller
    assert_stderr --partial '5 passed, 0 failed, 0 skipped'
    assert_stderr --partial 'Kubernetes 1.37 (the nearest to 1.38'
  done

  fully_patched_test 1 ./testdata/races '-ginkgo.focus=region|pull secret|may read pods' --budget 16 --format json
  assert_races controller:error:Region.Reconcile controller:watch:Registry.Reconcile test:read:expectAccess
}

@test "read-your-writes ends the races with a client's own writes, and leaves those with other writers" {
  enter_suite
  cp "$BATS_TEST_DIRNAME/testdata/own_writes_test.go.txt" testdata/races/own_writes_test.go
  sed -i 's/ctrl.Options{/&Client: clientOptions(), /; s/Expect(Setup(manager))/cached = manager.GetClient(); &/' testdata/races/suite_test.go
  local own=(./testdata/races '-ginkgo.focus=reads its own')
  local accounts=(./testdata/races '-ginkgo.focus=one token|pull secret' --budget 16 --format json)

  fully_patched_test 1 "${own[@]}" --budget 16 --format json
  assert_regex "$(json 'd[0].findings.map(f => f.code[0].at[0])')" '^testdata/races/own_writes_test.go:'
  fully_patched_test 1 "${accounts[@]}"
  assert_races controller:duplicate:Token.Reconcile controller:watch:Registry.Reconcile

  export READ_YOUR_WRITES=1
  fully_patched_test 0 "${own[@]}"
  assert_stderr --partial '3 passed, 0 failed'
  fully_patched_test 0 "${own[@]}" --budget 16
  fully_patched_test 1 "${accounts[@]}"
  assert_races controller:watch:Registry.Reconcile
}
