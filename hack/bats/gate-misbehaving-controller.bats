# Controllers that block virtual time or exit. The run reports the reason within seconds of real
# time, and the command ends.

setup() {
  load helpers
  load gate
  small_tree
}

# run_controller BODY FLAG... runs a controller that executes the Go code BODY and then waits for
# its context to end.
run_controller() {
  cat >"$work/binding_test.go" <<END
package ctl

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

var (
	_ = net.Listen
	_ sync.Mutex
	_ = time.Sleep

	outside = make(chan int)
)

func TestSmall(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{"small": run})
}

func run(ctx context.Context, env *lockstep.Env) error {
	$1
	<-ctx.Done()
	return nil
}
END
  vmreplay run --tree "$work/tree" --package ./ctl --binding "$work/binding_test.go" "$work/scenarios/source.yaml" --verbose "${@:2}"
}

# assert_hung WORD... expects an inconclusive run whose explanation contains each word.
assert_hung() {
  local word
  assert_exit 3
  for word in "$@"; do assert_output --partial "$word"; done
}

@test "sleeping with a contended lock held blocks virtual time only with --plain-go" {
  local held='var mu sync.Mutex; mu.Lock(); go func() { mu.Lock(); mu.Unlock() }(); time.Sleep(time.Second); mu.Unlock()'
  run_controller "$held"
  assert_exit 0
  run_controller "$held" --plain-go
  assert_hung 'waits for a lock' 'whose holder sleeps' small.example/ctl
}

@test "waiting on a channel created outside the bubble blocks virtual time with --plain-go" {
  run_controller '<-outside' --plain-go
  assert_hung 'a channel that was created outside the simulated run' small.example/ctl.run
}

@test "waiting on a real socket blocks virtual time" {
  run_controller 'l, err := net.Listen("tcp", "127.0.0.1:0"); if err != nil { return err }; l.Accept()'
  assert_hung 'small.example/ctl.run waits for the network'
}

@test "a panic in a background goroutine fails the run and is quoted" {
  run_controller 'go func() { panic("boom") }(); time.Sleep(time.Second)'
  assert_exit 1
  assert_output --partial 'no-panic'
  assert_output --partial 'panic: boom'
}

@test "a goroutine that never returns is reported as a leak" {
  run_controller 'go func() { select {} }()'
  assert_exit 1
  assert_output --partial 'no-leak'
}

@test "a process that exits fails the run" {
  run_controller 'return context.Canceled'
  assert_exit 1
  assert_output --partial 'ended by itself'
}
