# fixtures/cache is an operator with mistakes that a fresh object has too. It has the module versions of
# fixtures/webapp, so both share their compiled dependencies. night-cache.bats has the whole searches.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/cache"
}

@test "cache has the module versions of the webapp fixture" {
  assert_equal "$(tail -n +2 go.mod)" "$(tail -n +2 ../webapp/go.mod)"
}

@test "cache passes all of its scenarios without a mistake" {
  vmreplay run scenarios test/contracts.yaml --trees test/trees.yaml --tree correct
  assert_exit 0
}

# In make test: the test below, with four of the mistakes, and the same test of webapp.bats.
# bats test_tags=night
@test "each mistake of cache fails its own scenario" {
  local file mistake
  for file in scenarios/*.yaml; do
    mistake=$(basename "$file" .yaml)
    [[ $mistake == as-documented ]] && continue
    vmreplay run "$file" --trees test/trees.yaml --tree "$mistake"
    assert_exit 1
  done
}

@test "the oracles of contracts work as the checks of a scenario" {
  local pair
  for pair in duplicate-condition:status-is-true false-is-unset:input-stays other-namespace:leaves-others-alone claim-not-grown:later-work-follows; do
    vmreplay run test/contracts.yaml --trees test/trees.yaml --tree "${pair%:*}"
    assert_exit 1
    assert_output --partial "${pair#*:}"
  done
}
