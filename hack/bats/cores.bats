# try runs histories, reference runs and short searches concurrently in its own process.

setup() {
  load helpers
  load gate
}

# assert_same_report ARGUMENT... expects that a search gives the same findings with one job and with three.
assert_same_report() {
  local one flags=(--upgrade-from none --quiet --format json)
  vmreplay try "${flags[@]}" --jobs 1 "$@"
  assert_exit 1
  one=$output
  vmreplay try "${flags[@]}" --jobs 3 "$@"
  assert_exit 1
  assert_equal "$output" "$one"
}

@test "--jobs does not change the report of try" {
  cp -r "$checkout/fixtures/examples/operator" "$tree"
  cd "$tree"
  shrink_operator .
  assert_same_report --budget 1 --scenario widget-created --histories 6 -- -mistake=order
}

# The Deployment involves Kubernetes' own controllers, whose runs then overlap.
# bats test_tags=night,repeat
@test "--jobs does not change the report of try for an operator with a Deployment" {
  cd "$checkout/fixtures/examples/webapp"
  assert_same_report --kind WebApp --budget 3 --histories 8 -- --mistake=unwatched-child
}
