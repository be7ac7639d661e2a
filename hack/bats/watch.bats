# vmreplay watch in a real browser.

setup() {
  load helpers
  file=$(new_scenario)
}

@test "an open page reloads itself when the scenario is saved" {
  local stdout=$BATS_TEST_TMPDIR/watch.out url
  "$VMREPLAY" watch "$file" --variant none >"$stdout" 2>"$BATS_TEST_TMPDIR/watch.err" 3>&- &
  local pid=$!
  timeout 20 bash -c "until grep -q 'the report is at' '$stdout'; do sleep 0.1; done" || fail "$(cat "$BATS_TEST_TMPDIR/watch.err")"
  url=$(sed -n 's/^the report is at //p' "$stdout")
  run node "$checkout/hack/browser/live.mjs" "$url" "$file" "$checkout/.cache/screenshots"
  kill -INT "$pid"
  wait "$pid"
  assert_success
}
