# The scripts behind `make test`.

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

programs() { run --separate-stderr env -u CHROMIUM PATH="$PWD/path" "$checkout/hack/ci/programs.sh" tests "$@"; }

usual=(go git npm curl gzip tar xmllint flock setpriv script pgrep)

@test "a failure before a pipe fails a recipe, even if make ignores .SHELLFLAGS as on macOS" {
  printf 'include Makefile\npiped:\n\t@false | cat\n' >"$BATS_TEST_TMPDIR/piped.mk"
  run make --no-print-directory -C "$checkout" -f "$BATS_TEST_TMPDIR/piped.mk" .SHELLFLAGS=-c piped
  assert_failure
  assert_output --partial 'piped] Error 1'
}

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
  assert_stderr --partial 'expected node 26 or later, found v18.19.0'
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

@test "only a skip that begins with nightly: is accepted" {
  event() { printf '{"Action":"%s","Package":"%s","Test":"%s",%s}\n' "$@"; }
  {
    event output a TestA/slow '"Output":"    a_test.go:9: nightly: slow\n"'
    event skip a TestA/slow '"Elapsed":0'
    echo '{"Action":"skip","Package":"without/tests","Elapsed":0}'
  } >events
  run -0 "$checkout/hack/ci/unexpected-skips.sh" events
  {
    event output b TestA/slow '"Output":"    b_test.go:9: not nightly: no server\n"'
    event skip b TestA/slow '"Elapsed":0'
  } >>events
  run -1 "$checkout/hack/ci/unexpected-skips.sh" events
  assert_output --partial '"Package":"b","Test":"TestA/slow"'
  refute_output --partial '"Package":"a"'
}

@test "make test checks the programs before it compiles anything" {
  run make --no-print-directory -C "$checkout" --dry-run --always-make test JOBS=1
  assert_success
  assert_line --index 0 --regexp '^hack/ci/programs.sh tests [^ ]+:build-essential$'
}

@test "a target runs at the same time as a command, prints after it, and fails if either does" {
  mkfifo meeting
  printf 'passes:\n\t@echo target; timeout 60 cat meeting\nfails:\n\t@false\nlate:\n\t@echo waiting; timeout 60 cat meeting; echo ended\n' >Makefile
  run -0 "$checkout/hack/ci/beside.sh" passes timeout 60 sh -c ': >meeting; echo command'
  assert_output $'command\ntarget'
  run -1 "$checkout/hack/ci/beside.sh" fails true
  assert_line 'failed: make fails'

  # The target's first line appears after the command has failed, and only then may the target end.
  outlast_command() (
    set -o pipefail
    "$checkout/hack/ci/beside.sh" late false 2>&1 | { read -r && timeout 60 sh -c ': >meeting' && cat; }
  )
  run -1 outlast_command
  assert_output $'ended\nfailed: false'
}

@test "make check assigns a changed file to the nearest package above it" {
  mkdir -p a/testdata a/inner b unchanged
  printf 'module check.example\n\ngo 1.25\n' >go.mod
  echo 'package p' | tee {a,a/testdata,a/inner,b,unchanged}/p.go
  run -0 "$checkout/hack/ci/changed-packages.sh" < <(printf '%s\n' README.md a/testdata/p.go b/p.go b/deleted.go deleted/p.go)
  assert_output $'./a\n./b'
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

@test "the night selects the Go tests that have a nightly skip" {
  git init -q . && mkdir a b
  printf 'func TestQuick(t *testing.T) {\n}\nfunc TestSlow(t *testing.T) {\n\tt.Skip("nightly: slow")\n}\n' >a/a_test.go
  printf 'func TestOther(t *testing.T) {\n}\n' >b/b_test.go
  run -0 "$checkout/hack/ci/nightly-tests.sh"
  assert_output '-run=^(TestSlow)$ ./a'
  printf 'func helper(t *testing.T) {\n\tt.Skip("nightly: slow")\n}\n' >>b/b_test.go
  run -1 "$checkout/hack/ci/nightly-tests.sh"
  assert_output --partial 'b/b_test.go:4: expected'
}
