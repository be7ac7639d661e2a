# --for, signals and what a stopped command leaves behind. The operator of these tests makes steady progress, so no
# watchdog ends its runs, but one run would take hours. `timeout` only keeps a failing test from running that long.

setup_file() {
  load helpers
  cp -r "$checkout/fixtures/examples/operator" "$BATS_FILE_TMPDIR/slow"
  cd "$BATS_FILE_TMPDIR/slow"
  sed -i 's/^\to.elect()$/\tgo crawl()\n&/' cmd/main.go
  cat >cmd/crawl.go <<'END'
package main

import (
	"net/http"
	"syscall"
	"time"
)

func crawl() {
	for range time.Tick(20 * time.Millisecond) {
		// The system call takes real time, but no CPU.
		_ = syscall.Nanosleep(&syscall.Timespec{Nsec: 200e6}, nil)
		_ = ask(http.MethodGet, "/api/v1/configmaps", nil, &object{})
	}
}
END
}

setup() {
  load helpers
  load gate
  slow=$BATS_FILE_TMPDIR/slow log=$BATS_TEST_TMPDIR/log
  export TMPDIR=$BATS_TEST_TMPDIR/temporary
  mkdir "$TMPDIR"
}

# users_of_temporary prints the command lines of the processes whose TMPDIR is inside this test's.
users_of_temporary() {
  local file
  for file in $(grep -lsz "^TMPDIR=$TMPDIR/" /proc/[0-9]*/environ); do
    tr '\0' ' ' <"${file%environ}cmdline" && echo
  done 2>/dev/null
}

# eventually COMMAND... waits until the command succeeds.
eventually() {
  local tries
  for ((tries = 0; tries < 3000; tries++)); do
    "$@" && return
    sleep 0.1
  done
  fail "$* never succeeded: $(users_of_temporary; cat "$log")"
}

is_running() { users_of_temporary | grep -q -e "$1"; }
no_process_is_left() { [[ -z $(users_of_temporary) ]]; }

# stop_when PATTERN SIGNAL ARGUMENT... runs vmreplay, and sends it the signal once a descendant matches the pattern.
stop_when() {
  "$VMREPLAY" "${@:3}" >"$log" 2>&1 3>&- &
  local pid=$!
  eventually is_running "$1"
  kill "-$2" "$pid"
  status=0
  wait "$pid" || status=$?
  output=$(cat "$log")
  eventually no_process_is_left
}

@test "--for ends the first run of a sample, and that is no pass" {
  run --separate-stderr timeout -s KILL 5m "$VMREPLAY" try "$slow" --for 1s
  assert_exit 3
  assert_output --partial "no kind was exercised within the time limit"
  refute_output --partial hung
  assert_equal "$(ls -A "$TMPDIR")" ""
  no_process_is_left
}

@test "a search that ends before it has changed a field advises more time, and not a CI check" {
  vmreplay try "$checkout/fixtures/examples/operator" --for 1ms
  assert_line --regexp '^tested +[0-9]+ runs?; 0 of [0-9]+ fields changed'
  assert_line --regexp '^next +give --for more time'
}

@test "SIGINT and SIGTERM end a run in progress, and leave no process and no file" {
  for signal in INT TERM; do
    stop_when -test.run "$signal" try "$slow"
    assert_exit 3
    assert_output --partial "interrupted"
    refute_output --partial hung
    refute_output --partial "did not stop in time"
    assert_equal "$(ls -A "$TMPDIR")" ""
  done
}

@test "a signal ends a build with the programs that the go command has started" {
  small_tree
  printf '#!/bin/sh\ncase "$*" in *-V=full*) exec "$@";; esac\ncase "$*" in */ctl.go*) exec sleep 3600;; esac\nexec "$@"\n' >"$BATS_TEST_TMPDIR/compiler"
  chmod +x "$BATS_TEST_TMPDIR/compiler"
  echo "// $BATS_TEST_TMPDIR keeps this file out of the build cache." >>"$work/tree/ctl/ctl.go"
  local flags=("${small_flags[@]}" "--build-flag=-toolexec=$BATS_TEST_TMPDIR/compiler")
  stop_when "^sleep 3600" TERM run "$work/scenarios" "${flags[@]}"
  assert_exit 3
  assert_output --partial interrupted
  assert_equal "$(ls -A "$TMPDIR")" ""
  # gate has no partial result, so it dies of the signal.
  stop_when "^sleep 3600" TERM gate --scenarios "$work/scenarios" "${flags[@]}"
  assert_exit 143
  assert_equal "$(ls -A "$TMPDIR")" ""
}

@test "after SIGKILL no process is left, and the next command removes the files" {
  stop_when -test.run KILL try "$slow"
  assert_exit 137
  assert_regex "$(ls -A "$TMPDIR")" '^vmreplay-run-[0-9]+$'
  vmreplay version
  assert_equal "$(ls -A "$TMPDIR")" ""
}
