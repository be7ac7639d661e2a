# The commands of the tutorial in docs/start/try.md run, and print what the page shows.

setup() {
  load helpers
  load gate
  load docs
  mkdir -p "$BATS_TEST_TMPDIR/vmreplay/fixtures/examples" "$BATS_TEST_TMPDIR/path"
  ln -s "$(realpath "$VMREPLAY")" "$BATS_TEST_TMPDIR/path/vmreplay"
  PATH=$BATS_TEST_TMPDIR/path:$PATH
  cd "$BATS_TEST_TMPDIR/vmreplay"
  cp -r "$checkout/fixtures/examples/operator" fixtures/examples/
  # The page saves a finding, so the test shares only the builds with other tests.
  export XDG_CACHE_HOME=$BATS_TEST_TMPDIR/cache
  mkdir -p "$XDG_CACHE_HOME/vmreplay"
  ln -s "$SHARED_BUILDS" "$XDG_CACHE_HOME/vmreplay/gate"
  # The page commits, which must not depend on the user's git settings.
  export GIT_CONFIG_GLOBAL=$BATS_TEST_TMPDIR/gitconfig GIT_CONFIG_NOSYSTEM=1
  git config --global user.name test
  git config --global user.email test@example.com
}

follow_tutorial() {
  local page=docs/start/try.md check
  run_part "$page" '' 'Questions and answers'
  # The commits hold every file that the check read, so CI would see the same repository.
  assert_equal "$(git status --porcelain)" ""

  # The red check and the green check are the command of the workflow that init wrote.
  check=$(sed -n 's/^ *\(vmreplay run --strict .*\)$/\1/p' "$checkout/$page")
  assert [ -n "$check" ]
  assert grep -qF "$check" .github/workflows/vmreplay.yaml
  assert_equal "$(grep -cF "\$ $check" "$checkout/$page")" 2

  # The files that vmreplay wrote do not disturb the user's own tools.
  assert_equal "$(go list ./...)" "$(go list ./cmd)"
  GOPROXY=off go mod tidy -diff

  # The action runs the saved scenarios, and adds their result to the job's summary.
  RUN='run --quiet --report junit=out/junit.xml' GITHUB_STEP_SUMMARY=$BATS_TEST_TMPDIR/summary.md run --separate-stderr "$checkout/hack/action/run.sh"
  assert_exit 0
  assert [ -s out/junit.xml ]
  assert grep -q ' as expected' "$BATS_TEST_TMPDIR/summary.md"
}

@test "the tutorial leads from a first try to a green pull request, with smaller searches" {
  # The page edits the sample itself.
  shrink_operator fixtures/examples/operator
  cp "$checkout/fixtures/examples/operator/config/samples/widget.yaml" fixtures/examples/operator/config/samples/
  add_flags 'vmreplay try --budget' --scenario widget-created --jobs 1
  follow_tutorial
}

# In make test: the test above.
# bats test_tags=night,guides
@test "the tutorial leads from a first try to a green pull request" { follow_tutorial; }
