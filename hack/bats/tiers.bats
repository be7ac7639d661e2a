# The scripts that prepare `make test` and divide `make night` into parts.

setup() {
  load helpers
  cd "$BATS_TEST_TMPDIR"
}

# machine USER_ID PROGRAM... fills the folder path with fakes of a user's id command and of some programs, each of which
# appends its command line to the file calls. With that folder as the whole PATH, no real package is installed.
machine() {
  local program
  rm -rf path && mkdir path
  : >calls
  ln -s "$BASH" path/bash
  printf '#!/bin/sh\necho %s\n' "$1" >path/id
  for program in "${@:2}"; do printf '#!/bin/sh\necho "%s $*" >>calls\n' "$program" >"path/$program"; done
  find path -type f -exec chmod +x {} +
}

programs() { run --separate-stderr env -u CHROMIUM PATH="$PWD/path" "$checkout/hack/programs.sh" "$@"; }

usual=(go git npm curl gzip tar xmllint flock setpriv script)

@test "all missing programs are named at once, with their packages" {
  machine 1000 "${usual[@]}" apt-get
  programs gcc:build-essential
  assert_exit 1
  assert_stderr_line 'the tests need programs that are not on the PATH: node chromium gcc'
  assert_stderr_line --partial 'packages nodejs chromium fonts-dejavu-core build-essential'
  assert_equal "$(<calls)" ''
  machine 1000 node
  programs
  assert_exit 1
  assert_stderr --partial 'expected the go command'
}

@test "root installs the missing programs, and nothing if none is missing" {
  machine 0 "${usual[@]}" google-chrome apt-get
  programs
  assert_exit 0
  assert_equal "$(tail -n 1 calls)" 'apt-get install -y -q --no-install-recommends nodejs'
  machine 0 "${usual[@]}" google-chrome node apt-get
  programs
  assert_exit 0
  assert_equal "$(<calls)" ''
}

@test "make test checks the programs before it compiles anything" {
  run make --no-print-directory -C "$checkout" --dry-run --always-make test JOBS=1
  assert_success
  assert_line --index 0 hack/programs.sh
}

@test "every nightly bats test is in exactly one part" {
  local part files=("$checkout"/hack/bats/night-*.bats) others nightly
  mapfile -t others < <(printf '%s\n' "$checkout"/hack/bats/*.bats | grep -v /night-)
  nightly=$(($(cat "${files[@]}" | grep -c '^@test ') + $(cat "${others[@]}" | grep -c '^# bats test_tags=night$')))
  for part in 1 2 3; do "$checkout/hack/night-bats.sh" --list $part 3; done >dealt
  assert_equal "$(wc -l <dealt) $(sort -u dealt | wc -l)" "$nightly $nightly"
}

@test "every Go test is in exactly one part" {
  local part name
  for part in 1 2 3; do "$checkout/hack/night-go.sh" $part 3 | tr -d '^$()' | tr '|' '\n'; done >dealt
  assert_equal "$(sort dealt | uniq -d)" ''
  # These include all the tests that only the night runs.
  for name in TestScenarios Example $(sed -n 's|^\(Test[^/]*\).*|\1|p' "$checkout/hack/night-tests.txt"); do
    assert grep -qx "$name" dealt
  done
}
