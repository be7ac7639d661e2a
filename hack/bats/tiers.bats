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

programs() { run --separate-stderr env -u CHROMIUM PATH="$PWD/path" "$checkout/hack/programs.sh" tests "$@"; }

usual=(go git npm curl gzip tar xmllint flock setpriv script pgrep)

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
  machine 1000 "${usual[@]}" chromium node
  echo 'echo v18.19.0' >>path/node
  programs
  assert_exit 1
  assert_stderr --partial 'expected node 20 or later, found v18.19.0'
}

@test "root installs the missing programs, and nothing if none is missing" {
  machine 0 "${usual[@]}" node apt-get
  programs
  assert_exit 0
  assert_equal "$(grep install calls)" 'apt-get install -y -q --no-install-recommends chromium fonts-dejavu-core'
  machine 0 "${usual[@]}" google-chrome node apt-get
  programs
  assert_exit 0
  refute grep apt-get calls
}

@test "the log of a test's inputs keeps each variable and each file of the checkout once" {
  printf '%s\n' '# test log' 'getenv A' 'getenv A' 'open own.txt' 'open /my repo/a' 'open /my repo/a' 'stat /link/b' 'stat /my repo/.git' \
    'open /my repo2/c' 'chdir /tmp/x' 'open other.txt' 'getenv B' 'chdir /my repo/sub' 'open own.txt' >log
  CHECKOUT='/my repo' LINKED=/link run awk -f "$checkout/hack/times/trim-testlog.awk" log
  assert_output "$(printf '%s\n' '# test log' 'getenv A' 'open own.txt' 'open /my repo/a' 'stat /link/b' 'chdir /tmp/x' 'getenv B' \
    'chdir /my repo/sub' 'open own.txt')"
}

@test "a command with coarse timers passes them on, and keeps its arguments and exit code" {
  echo 50000 >/proc/self/timerslack_ns # make test has changed the default already
  run -3 "$checkout/hack/coarse-timers.sh" sh -c 'cat /proc/self/timerslack_ns; echo "$1"; exit 3' sh 'a b'
  assert_output $'4000000\na b'
}

@test "make test checks the programs before it compiles anything" {
  run make --no-print-directory -C "$checkout" --dry-run --always-make test JOBS=1
  assert_success
  assert_line --index 0 'hack/programs.sh tests'
}

@test "parallel runs of bats print one stream, and fail if any test does" {
  local name parallel=(env -i PATH="${PATH#"$BATS_LIBEXEC:"}" HOME="$HOME" VMREPLAY="$VMREPLAY" "$checkout/hack/bats/parallel.sh" 2)
  for name in a b c; do printf '@%s "%s" { [[ %s != c ]]; }\n' test $name $name >$name.bats; done
  run "${parallel[@]}" -- a.bats b.bats c.bats
  assert_failure
  assert_equal "$(grep -oE '^(1\.\.|(not )?ok )[0-9]' <<<"$output" | tr -dc 0-9.)" 1231..3
  assert_equal "$(sed -n 's/ok [0-9]/ok/p' <<<"$output" | sort)" $'not ok c\nok a\nok b'
  run "${parallel[@]}" --filter '^[ab]$' -- a.bats b.bats c.bats
  assert_success
}

@test "a test that fails is reported with its line and that of its helper" {
  printf '%s\n' "setup() { BATS_TEST_DIRNAME='$BATS_TEST_DIRNAME'; load '$BATS_TEST_DIRNAME/helpers'; }" \
    'helper() {' '  run true' '  false' '}' '@test "fails" {' '  helper' '}' >fails.bats
  run env -i PATH="${PATH#"$BATS_LIBEXEC:"}" HOME="$HOME" VMREPLAY="$VMREPLAY" "$checkout/hack/bats/run.sh" fails.bats
  assert_failure
  assert_output --regexp "helper' in file [^ ]*fails.bats, line 4,.*fails.bats, line 7"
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

@test "a part that does not exist is an error, not an empty pass" {
  run -2 "$checkout/hack/night-bats.sh" 4 3
  run -2 "$checkout/hack/night-go.sh"
  PART=5/4 run -2 "$checkout/hack/night.sh"
}
