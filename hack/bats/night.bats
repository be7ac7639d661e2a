# The scripts and the tags of `make night`.

setup() {
  load helpers
  cd "$BATS_TEST_TMPDIR"
}

# start_part SCRIPT starts a contained command, which starts a server as envtest does and then runs the script. The server
# holds a lock on the file server for as long as it lives. $part is the ID of the process, and of its process group.
start_part() {
  rm -f started
  set -m
  "$checkout/hack/night/contain.sh" sh -c "setsid --fork flock server sh -c 'touch started; exec sleep 120'
    until [ -e started ]; do sleep 0.05; done; $1" >/dev/null 3>&- &
  part=$!
  set +m
  timeout 20 sh -c 'until [ -e started ]; do sleep 0.05; done'
}

# assert_ended CODE expects that the part exits with the code, and that its server has ended.
assert_ended() {
  local code=0
  wait "$part" || code=$?
  assert_equal "$code" "$1"
  flock --wait 5 server true || fail "the server is still running"
}

@test "a part that passes or fails ends its servers, and keeps its exit code" {
  local code
  for code in 0 7; do
    start_part "exit $code"
    assert_ended "$code"
  done
}

@test "Ctrl-C and SIGTERM end the servers of a part" {
  start_part 'exec sleep 120'
  refute flock --nonblock server true
  kill -INT -- "-$part"
  assert_ended 130
  start_part 'exec sleep 120'
  kill -TERM "$part"
  assert_ended 143
}

@test "every nightly test names a part, and a part without tests is an error" {
  local parts tags
  parts=$(make --no-print-directory -C "$checkout" night-parts)
  while read -r tags; do
    grep -qx "${tags/,/-}" <<<"$parts" || fail "expected the tags night,PART with a part of make night-parts, found: $tags"
  done < <(sed -nE 's/^# bats (file|test)_tags=//p' "$BATS_TEST_DIRNAME"/*.bats | sort -u)
  run -2 "$checkout/hack/night/bats.sh" absent
}
