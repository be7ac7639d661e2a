# Controllers that block virtual time or exit. The run reports the reason within seconds of real
# time, and the command ends.

setup() {
  load helpers
  load gate
  small_tree
}

# run_controller NAME FLAG... runs one of the controllers below. They share a binding, so that it is built once.
run_controller() {
  cat >"$work/binding_test.go" <<'END'
package ctl

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

var outside = make(chan int)

func TestSmall(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{
		"locks": locks, "receives": receives, "listens": listens, "panics": panics, "leaks": leaks, "exits": exits,
	})
}

func idle(ctx context.Context) error {
	<-ctx.Done()
	return nil
}

func locks(ctx context.Context, _ *lockstep.Env) error {
	var mu sync.Mutex
	mu.Lock()
	go func() { mu.Lock(); mu.Unlock() }()
	time.Sleep(time.Second)
	mu.Unlock()
	return idle(ctx)
}

func receives(ctx context.Context, _ *lockstep.Env) error {
	<-outside
	return idle(ctx)
}

func listens(ctx context.Context, _ *lockstep.Env) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	l.Accept()
	return idle(ctx)
}

func panics(ctx context.Context, _ *lockstep.Env) error {
	go func() { panic("boom") }()
	time.Sleep(time.Second)
	return idle(ctx)
}

func leaks(ctx context.Context, _ *lockstep.Env) error {
	go func() { select {} }()
	return idle(ctx)
}

func exits(context.Context, *lockstep.Env) error { return context.Canceled }
END
  sed -i "s/name: [a-z]*, type/name: $1, type/" "$work/scenarios/source.yaml"
  vmreplay run --tree "$work/tree" --package ./ctl --binding "$work/binding_test.go" "$work/scenarios/source.yaml" --verbose "${@:2}"
}

# assert_hung WORD... expects an inconclusive run whose explanation contains each word.
assert_hung() {
  local word
  assert_exit 3
  for word in "$@"; do assert_output --partial "$word"; done
}

@test "sleeping with a contended lock held blocks virtual time only with --plain-go" {
  run_controller locks
  assert_exit 0
  run_controller locks --plain-go
  assert_hung 'waits for a lock' 'whose holder sleeps' operator.example/ctl
}

@test "waiting on a channel created outside the bubble blocks virtual time with --plain-go" {
  run_controller receives --plain-go
  assert_hung 'a channel that was created outside the simulated run' operator.example/ctl.receives
}

@test "waiting on a real socket blocks virtual time" {
  run_controller listens
  assert_hung 'operator.example/ctl.listens waits for the network'
}

@test "a panic in a background goroutine fails the run and is quoted" {
  run_controller panics
  assert_exit 1
  assert_output --partial 'no-panic'
  assert_output --partial 'panic: boom'
}

@test "a goroutine that never returns is reported as a leak" {
  run_controller leaks
  assert_exit 1
  assert_output --partial 'no-leak'
}

@test "a process that exits fails the run" {
  run_controller exits
  assert_exit 1
  assert_output --partial 'ended by itself'
}
