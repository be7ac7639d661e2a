# A full search of fixtures/webapp takes minutes, so only `make night` runs it.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/webapp"
}

@test "an operator that returns nil on a conflict has no finding in 2,000 schedules" {
  vmreplay explore scenarios/conflict-returns-nil.yaml --trees test/trees.yaml --tree conflict-returns-nil --budget 2000
  assert_exit 0
  assert_output --partial 'nothing was found'
}
