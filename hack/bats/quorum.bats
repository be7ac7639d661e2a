# fixtures/quorum is a correct operator that cannot work unless its pods answer. It has the module
# versions of fixtures/webapp, so both share their compiled dependencies.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/quorum"
}

search=(--budget 3 --histories 10 --jobs 1 --upgrade-from none)

@test "quorum has the module versions of the webapp fixture" {
  assert_equal "$(tail -n +2 go.mod)" "$(tail -n +2 ../webapp/go.mod)"
}

# In make test: grouping.bats has a doubtful finding, and tutorial.bats an operator that lacks an answer.
# bats test_tags=night
@test "quorum has at most doubtful findings without its fake" {
  vmreplay try "${search[@]}" --min-coverage 0 --format json
  assert_exit 0
  assert_equal "$(json 'd.flatMap(r => r.findings).filter(f => !f.doubt).length')" 0
}

# assert_healthy BUDGET HISTORIES searches quorum with its fake.
assert_healthy() {
  mkdir "$tree"
  cp -R api cmd config internal go.mod go.sum "$tree"
  sed '/^trees:/d; /^  - {name: .*package:/d' test/with-fake.yaml >"$tree/vmreplay.yaml"
  vmreplay try "$tree" "${search[@]}" --budget "$1" --histories "$2"
  assert_exit 0
  read_details
  assert_output --regexp "searched   quorum-created: $1 schedules?, 0 failed"
  assert_output --partial 'done       nothing was found'
  refute_output --partial 'unhealthy'
}

# In make test: TestTryDerivesAReply searches an operator whose pods answer by routes.
# bats test_tags=night
@test "quorum is healthy with its fake, and has no finding" { assert_healthy 1 0; }

# In make test: as for the test above.
# bats test_tags=night
@test "quorum has no finding with its fake in a search with histories" { assert_healthy 3 10; }

# In make test: TestApplicationHasStatePerPod has routes with shared state, TestGoHandler repeats a run with the fake of a
# project, and webapp.bats runs the scenarios of mistakes.
# bats test_tags=night
@test "quorum's mistake fails its scenario with the fake" {
  vmreplay run scenarios --trees test/with-fake.yaml --tree correct
  assert_exit 0
  vmreplay run scenarios/leader-first.yaml --trees test/with-fake.yaml --tree leader-first --repeat 2
  assert_exit 1
  assert_output --partial 'leader-is-not-deleted'
}

# In make test: tutorial.bats has an operator that lacks an answer, and webapp.bats runs the scenarios of a fixture.
# bats test_tags=night
@test "quorum holds an edit back while its pods do not answer" {
  vmreplay run test/no-answer.yaml --trees test/trees.yaml --tree correct
  assert_exit 0
}
