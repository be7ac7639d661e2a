# try runs histories, reference runs and short searches concurrently in its own process.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/webapp"
}

# The Deployment involves Kubernetes' own controllers, whose runs then overlap.
@test "--jobs does not change the report of try" {
  local one flags=(--kind WebApp --budget 3 --histories 8 --upgrade-from none --quiet --format json)
  vmreplay try "${flags[@]}" --jobs 1 -- --mistake=unwatched-child
  assert_exit 1
  one=$output
  vmreplay try "${flags[@]}" --jobs 3 -- --mistake=unwatched-child
  assert_exit 1
  assert_equal "$output" "$one"
}
