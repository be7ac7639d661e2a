# Streamed lists need client-go 0.35 or later with the patched runtime, which takes minutes to
# compile, so only `make night` runs this.

setup() {
  load helpers
  load gate
  load leaders
  elected_webapp
  sed 's|^module .*|module example.com/webapp|' "$checkout/fixtures/manager/go-0.37.mod" >go.mod
  cp "$checkout/fixtures/manager/go-0.37.sum" go.sum
}

@test "generated scenarios stream their lists, and scenarios without the setting do not" {
  vmreplay try --kind WebApp --histories 0 --budget 7 --keep kept
  assert_exit 0
  local scenario=kept/scenarios/webapp-restarted.yaml
  vmreplay show "$scenario" --trees kept/trees.yaml --points
  assert_output --regexp 'operator: deliver WebApp .*BOOKMARK #2'
  refute_output --partial 'operator: list WebApp'
  vmreplay run "$scenario" --trees kept/trees.yaml --repeat 3
  assert_exit 0

  sed -i '/client-go.streamedLists/d' "$scenario"
  vmreplay show "$scenario" --trees kept/trees.yaml --points
  assert_output --partial 'operator: list WebApp #2'
}
