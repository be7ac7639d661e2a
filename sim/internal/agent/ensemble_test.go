package agent_test

import (
	"context"
	"fmt"
	"math/rand"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An engine that hangs or panics ends its run with a diagnosis, and the next run is unaffected.
func TestEnginesThatMisbehave(t *testing.T) {
	never := make(chan struct{})
	t.Cleanup(func() { close(never) })
	tests := []struct {
		name     string
		quiesced func()
		hung     []string
	}{
		{"does not return", func() { <-never }, []string{"no progress for 300ms of real time: the engine does not return", "TestEnginesThatMisbehave"}},
		{"panics", func() { panic("boom") }, []string{"the run ended with a panic: boom"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r, _ := remote(t, "bursts")
			rep := r.Run(func(time.Time) protocol.Engine {
				return engineFunc(func(time.Duration, []protocol.Arrival) protocol.Turn {
					test.quiesced()
					return protocol.Turn{Done: true}
				})
			}, bubble.Options{Stuck: 300 * time.Millisecond})
			wantAll(t, "hung", rep.Hung, test.hung)
			if rep := runInChild(r, minute()); !rep.Clean() {
				t.Errorf("the next run did not end cleanly: %+v", rep)
			}
		})
	}
}

// Heartbeats during a long sleep do not affect the run.
func TestLongSleepInChild(t *testing.T) {
	s := &script{start: []string{"p"}, end: 40 * 24 * time.Hour, respond: ok}
	r, _ := remote(t, "bursts")
	if rep := runInChild(r, s); !rep.Clean() {
		t.Errorf("the run did not end cleanly: %+v", rep)
	}
}

// With Remote.Once, every start of a program gets a new process, which joins the run at the current
// virtual time.
func TestRestartGetsNewProcess(t *testing.T) {
	r, started := remote(t, "asks and ends")
	r.Once = true
	var log []string
	lives := 3
	engine := engineFunc(func(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
		turn := protocol.Turn{Until: time.Hour}
		if log == nil {
			log = []string{}
			turn.Actions = []protocol.Action{{Kind: protocol.Start, Process: "p"}}
		}
		for _, a := range arrivals {
			log = append(log, fmt.Sprint(now, " ", a.Kind, a.Path, a.Text))
			switch a.Kind {
			case protocol.Request:
				turn.Actions = append(turn.Actions, ok(a)...)
			case protocol.Exit:
				lives--
				turn.Done = lives == 0
				turn.Actions = []protocol.Action{{Kind: protocol.Stop, Process: "p"}, {Kind: protocol.Start, Process: "p"}}
			}
		}
		return turn
	})
	rep := r.Run(func(time.Time) protocol.Engine { return engine }, bubble.Options{})
	want := []string{"0s request/pods", "1s exit/pods", "1s request/pods", "2s exit/pods", "2s request/pods", "3s exit/pods"}
	if diff := cmp.Diff(want, log); diff != "" || !rep.Clean() || *started != 3 {
		t.Errorf("%d processes, report %+v, and the engine received (-want +got):\n%s", *started, rep, diff)
	}
}

// A program that panics when it is stopped, as some do on losing leader election, counts as
// stopped, and the run continues.
func TestPanicOfAStoppedProgram(t *testing.T) {
	r, started := remote(t, "panics when it is stopped")
	r.Once = true
	engine := engineFunc(func(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
		for _, a := range arrivals {
			t.Errorf("%v: the engine received %+v", now, a)
		}
		turn := protocol.Turn{Until: time.Duration(*started) * time.Minute, Done: *started > 2}
		if now < turn.Until {
			return turn
		}
		if *started > 0 {
			turn.Actions = []protocol.Action{{Kind: protocol.Stop, Process: "p"}}
		}
		turn.Actions = append(turn.Actions, protocol.Action{Kind: protocol.Start, Process: "p"})
		return turn
	})
	if rep := r.Run(func(time.Time) protocol.Engine { return engine }, bubble.Options{}); !rep.Clean() || *started != 3 {
		t.Errorf("%d processes, and the run did not end cleanly: %+v", *started, rep)
	}
}

// Local programs share one random source. Concurrent runs, each with its own child, still get the
// same numbers as a single run.
func TestConcurrentRunsGetSameRandomNumbers(t *testing.T) {
	r, _ := remote(t, "bursts")
	draw := func() (drawn []int) {
		s := &script{start: []string{"p", "here"}, end: time.Minute, respond: ok}
		rep := r.Run(func(time.Time) protocol.Engine { return s }, bubble.Options{T: t, Seed: 7, Programs: map[string]agent.Program{
			"here": func(ctx context.Context, _ *agent.Env) error {
				for range 1000 {
					time.Sleep(time.Millisecond)
					drawn = append(drawn, rand.Int())
				}
				<-ctx.Done()
				return nil
			},
		}})
		if !rep.Clean() {
			t.Errorf("the run did not end cleanly: %+v", rep)
		}
		return drawn
	}
	alone := draw()
	var all [4][]int
	var runs sync.WaitGroup
	for i := range all {
		runs.Go(func() { all[i] = draw() })
	}
	runs.Wait()
	for _, drawn := range all {
		if len(drawn) != 1000 || !slices.Equal(drawn, alone) {
			t.Errorf("a concurrent run generated %d numbers, which differ from those of a single run", len(drawn))
		}
	}
}

// The first process is idle for longer than the watchdog allows, but the run is waiting for the start of the second.
func TestASlowStartIsNoHangOfAnotherProcess(t *testing.T) {
	quick, _ := remote(t, "bursts")
	slow, _ := remote(t, "bursts")
	usual := slow.Command
	slow.Command = func() *exec.Cmd {
		cmd := usual()
		late := exec.Command("sh", append([]string{"-c", `sleep 4 && exec "$@"`, "sh"}, cmd.Args...)...)
		late.Env = cmd.Env
		return late
	}
	both := &coordinator.Ensemble{Roles: map[string]coordinator.Role{"p": {Remote: quick, Program: "p"}, "q": {Remote: slow, Program: "p"}}}
	s := &script{start: []string{"p", "q"}, end: time.Minute, respond: ok}
	if rep := both.Run(func(time.Time) protocol.Engine { return s }, bubble.Options{Stuck: 300 * time.Millisecond}); !rep.Clean() {
		t.Errorf("the run did not end cleanly: %+v", rep)
	}
}
