# fixtures/examples/quorum is a correct operator that cannot work unless its pods answer. It has the module
# versions of fixtures/examples/webapp, so both share their compiled dependencies.

# bats file_tags=night,mistakes

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/examples/quorum"
}

search=(--budget 3 --histories 10 --upgrade-from none)

@test "quorum has at most doubtful findings without its fake" {
  vmreplay try "${search[@]}" --min-coverage 0 --format json
  assert_exit "$(json 'd.flatMap(r => r.findings).length > 0 ? 3 : 0')"
  assert_equal "$(json 'd.flatMap(r => r.findings).filter(f => !f.doubt).length')" 0
}

@test "quorum is healthy with its fake, and has no finding" {
  mkdir "$tree"
  cp -R api cmd config internal go.mod go.sum "$tree"
  sed '/^trees:/d; /^  - {name: .*package:/d' test/with-fake.yaml >"$tree/vmreplay.yaml"
  vmreplay try "$tree" "${search[@]}"
  assert_exit 0
  read_details
  assert_output --partial 'searched   quorum-created: 3 schedules, 0 failed'
  assert_output --partial 'done       nothing was found'
  refute_output --partial 'unhealthy'
}

@test "quorum's mistake fails its scenario with the fake" {
  vmreplay run scenarios --trees test/with-fake.yaml --tree correct
  assert_exit 0
  vmreplay run scenarios/leader-first.yaml --trees test/with-fake.yaml --tree leader-first --repeat 2
  assert_exit 1
  assert_output --partial 'leader-is-not-deleted'
}

@test "quorum holds an edit back while its pods do not answer" {
  vmreplay run test/no-answer.yaml --trees test/trees.yaml --tree correct
  assert_exit 0
}
