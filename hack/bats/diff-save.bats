# diff --save on fixtures/examples/webapp.

setup() {
  load helpers
  load gate
  export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
}

@test "diff saves a difference as a scenario that passes strictly and proves the change" {
  cp -r "$checkout/fixtures/examples/webapp" "$BATS_TEST_TMPDIR/webapp"
  cd "$BATS_TEST_TMPDIR/webapp"
  git init --quiet --initial-branch=main
  git add --all
  git -c user.name=test -c user.email=test@example.com commit --quiet --message "Add the operator"
  sed -i 's/MaxUnavailable: ptr/MinAvailable: ptr/' internal/controller/webapp.go
  vmreplay diff HEAD --kind WebApp --budget 1 --histories 1 --jobs 1 --save saved --format json
  assert_exit 0
  assert_equal "$(json 'd.differences.map(e => `${e.aspect} ${e.field}`)')" $'objects spec.maxUnavailable\nobjects spec.minAvailable'
  local file=saved/poddisruptionbudget-maxunavailable.yaml
  run cat "$file"
  assert_line '  operator: WebApp'
  refute_output --regexp 'crds|fixtures|vmreplay-try'
  vmreplay run --strict "$file"
  assert_exit 0
  vmreplay diff HEAD --prove "$file"
  assert_exit 0
  assert_line --regexp '^proven '
}
