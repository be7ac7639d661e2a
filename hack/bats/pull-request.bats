# The whole way from a finding to a red pull request, in a repository outside the checkout.

setup() {
  load helpers
  load gate
  load install
  cp -r "$checkout/fixtures/operator" "$BATS_TEST_TMPDIR/operator"
  cd "$BATS_TEST_TMPDIR/operator"
  sed -i 's/^go .*/go 1.24.0/' go.mod
  printf 'package main\n\nimport "testing"\n\nfunc TestCache(t *testing.T) {\n\tif c := (cache{}); len(c.change("ADDED", object{})) != 1 {\n\t\tt.Fail()\n\t}\n}\n' >cmd/cache_test.go
  git init --quiet
  export GITHUB_STEP_SUMMARY=$BATS_TEST_TMPDIR/summary.md
}

# go_tools_pass checks that vmreplay's files do not disturb the user's own tools.
go_tools_pass() {
  go test ./...
  go vet ./...
  GOPROXY=off go mod tidy -diff
}

# pull_request CODE SUMMARY runs the search that init prints in a fresh clone, as CI does.
pull_request() {
  go_tools_pass
  git add --all
  git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit --quiet --allow-empty --message change
  rm -rf ../clone "$GITHUB_STEP_SUMMARY"
  git clone --quiet . ../clone
  run --separate-stderr bash -ec "cd ../clone && $step"
  assert_exit "$1"
  output=$(cat "$GITHUB_STEP_SUMMARY")
  assert_output --partial "$2"
}

# This test uses a binary that `go install` built.
# In make test: tutorial.bats has a red and a green check, grouping.bats a known finding, and baseline.bats one that
# is gone.
# bats test_tags=night
@test "a finding turns a pull request red until it is accepted or fixed" {
  PATH=$(dirname "$(install_vmreplay)"):$PATH
  VMREPLAY=$(type -P vmreplay)
  vmreplay try --budget 3 --keep vmreplay
  assert_exit 1
  local id step accept
  id=$(sed -n 's/^   Replay   vmreplay run //p' <<<"$output")
  go_tools_pass

  vmreplay init --budget 3
  assert_exit 0
  step=$(grep '^  vmreplay try --baseline' <<<"$output")
  accept="$step --update-baseline"
  step+=' --fail-on wrong-status --report github --format summary >>"$GITHUB_STEP_SUMMARY"'
  assert_line --partial "go-version: \"$(go env GOVERSION | sed -E 's/go(1\.[0-9]+).*/\1/')\""
  assert_line --partial "sim/cmd/vmreplay@$release_version"
  pull_request 1 "1 new, 0 known, 0 gone"

  bash -ec "$accept"
  assert_equal "$(grep -c 'id:' vmreplay/baseline.yaml)" 1
  pull_request 0 "0 new, 1 known, 0 gone"

  # A second mistake: the operator no longer retries after an error.
  sed -i 's/o.mistake != "forgets"/false/' cmd/main.go
  pull_request 1 ", 1 known, 0 gone"
  assert_output --partial "**new**"

  git checkout --quiet HEAD~ -- cmd/main.go
  sed -i 's/o.mistake == "stale" || //' cmd/widgets.go
  pull_request 0 "0 new, 0 known, 1 gone"
  assert_output --partial "gone: \`$id\`"
}

@test "a read-only repository can be searched, and init says that it cannot write" {
  local as=()
  shrink_operator .
  chmod -R a-w .
  if [[ $(id -u) == 0 ]]; then # root ignores permissions unless it drops this capability
    as=(setpriv --bounding-set=-dac_override --inh-caps=-dac_override)
  fi
  run --separate-stderr "${as[@]}" "$VMREPLAY" try --budget 2 --scenario widget-created --jobs 1
  local searched=$status
  run --separate-stderr "${as[@]}" "$VMREPLAY" init
  chmod -R u+w .
  assert_equal "$searched" 1
  assert_exit 2
  [[ $stderr == "init needs a writable repository: "*"permission denied" ]] || fail "$stderr"
  assert [ ! -e vmreplay ]
}
