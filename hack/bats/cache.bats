# fixtures/examples/cache is an operator with mistakes that a fresh object has too. It has the module versions of
# fixtures/examples/webapp, so both share their compiled dependencies. mistakes.bats has the whole searches.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/examples/cache"
}

@test "a claim that stays small after an edit fails later-work-follows, and one that grows passes" {
  local scenario=$BATS_TEST_TMPDIR/resized.yaml
  cat >"$scenario" <<END
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: resized}
given: {crds: ["$PWD/config/crd"], fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply: {apiVersion: cache.example.com/v1, kind: Cache, metadata: {name: main, namespace: default}, spec: {image: "cache:1.0"}}
  - at: 30s
    patch: {kind: Cache, name: default/main, merge: {spec: {storage: {size: 2Gi}}}}
until: 90s
expect: [{name: later-work-follows, laterWorkFollows: true}]
END
  vmreplay run "$scenario" --trees test/trees.yaml --tree claim-not-grown
  assert_exit 1
  assert_output --partial 'red by later-work-follows'
  assert_output --partial 'data-main-0'
  vmreplay run "$scenario" --trees test/trees.yaml --tree correct
  assert_exit 0
}

# bats test_tags=night,mistakes
@test "cache passes all of its scenarios without a mistake" {
  vmreplay run scenarios test/contracts.yaml test/fields.yaml --trees test/trees.yaml --tree correct
  assert_exit 0
}

# bats test_tags=night,mistakes
@test "each mistake of cache fails its own scenario" {
  local file mistake
  for file in scenarios/*.yaml; do
    mistake=$(basename "$file" .yaml)
    [[ $mistake == as-documented ]] && continue
    vmreplay run "$file" --trees test/trees.yaml --tree "$mistake"
    assert_exit 1
  done
}

# bats test_tags=night,mistakes
@test "the oracles of contracts work as the checks of a scenario" {
  local pair
  for pair in duplicate-condition:status-is-true false-is-unset:input-stays other-namespace:leaves-others-alone claim-not-grown:later-work-follows; do
    vmreplay run test/contracts.yaml --trees test/trees.yaml --tree "${pair%:*}"
    assert_exit 1
    assert_output --partial "${pair#*:}"
  done
}
