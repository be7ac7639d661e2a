package agent_test

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
)

var outside = make(chan struct{})

// Each way in which a process can misbehave ends its own run with a diagnosis, and the next run is
// unaffected.
func TestMisbehaviour(t *testing.T) {
	var over atomic.Bool
	defer over.Store(true) // stop the spinning program, so that it does not occupy a core during later tests
	tests := []struct {
		name    string
		program agent.Program
		hung    []string // substrings of Report.Hung
		leak    []string // substrings of Report.Leaks
		logged  string   // the first line of the engine's log
	}{
		{
			name:    "panics",
			program: func(context.Context, *agent.Env) error { panic("boom") },
			logged:  "0s p panic 0 boom",
		},
		{
			name: "waits for a channel from outside",
			program: func(context.Context, *agent.Env) error {
				<-outside
				return nil
			},
			hung: []string{"TestMisbehaviour", "a channel that was created outside the simulated run"},
		},
		{
			name: "holds a contended lock while it sleeps",
			program: func(ctx context.Context, _ *agent.Env) error {
				var mu sync.Mutex
				mu.Lock()
				go func() {
					mu.Lock()
					defer mu.Unlock()
				}()
				time.Sleep(time.Second)
				mu.Unlock()
				return nil
			},
			hung: []string{"waits for a lock (sync.Mutex.Lock) whose holder sleeps or waits for a response", "TestMisbehaviour.func3 sleeps and may be the holder"},
		},
		{
			name: "holds a contended lock during a request",
			program: func(ctx context.Context, env *agent.Env) error {
				var mu sync.Mutex
				mu.Lock()
				go func() {
					mu.Lock()
					defer mu.Unlock()
				}()
				_, err := get(ctx, env, "/x")
				mu.Unlock()
				return err
			},
			hung: []string{"waits for a lock (sync.Mutex.Lock)", "agent_test.get waits for a response and may be the holder"},
		},
		{
			name: "never waits",
			program: func(context.Context, *agent.Env) error {
				for !over.Load() { // the watchdog abandons the run long before
				}
				return nil
			},
			hung: []string{"runs and never blocks"},
		},
		{
			name: "does not return",
			program: func(context.Context, *agent.Env) error {
				select {}
			},
			leak: []string{"process p did not return within 11s after it was stopped", "process p left a goroutine"},
		},
		{
			name: "leaves a goroutine",
			program: func(context.Context, *agent.Env) error {
				go func() { select {} }()
				return nil
			},
			leak: []string{"process p left a goroutine", "TestMisbehaviour"},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s := &script{start: []string{"p"}, end: time.Minute, respond: ok}
			rep := run(t, s, bubble.Options{
				Stuck:    time.Second,
				Programs: map[string]agent.Program{"p": test.program},
			})
			wantAll(t, "hung", rep.Hung, test.hung)
			wantAll(t, "leaks", strings.Join(rep.Leaks, "\n"), test.leak)
			if test.logged != "" && (len(s.log) == 0 || s.log[0] != test.logged) {
				t.Errorf("log is %q, want it to start with %q", s.log, test.logged)
			}
		})
	}
	t.Run("the next run is unaffected", func(t *testing.T) {
		s := &script{start: []string{"p"}, end: time.Minute, respond: ok}
		rep := run(t, s, bubble.Options{Programs: map[string]agent.Program{"p": func(ctx context.Context, env *agent.Env) error {
			_, err := get(ctx, env, "/x")
			return err
		}}})
		if rep.Hung != "" || len(rep.Leaks) != 0 {
			t.Errorf("run did not end cleanly: %+v", rep)
		}
	})
}

func wantAll(t *testing.T, what, got string, want []string) {
	t.Helper()
	if len(want) == 0 && got != "" {
		t.Errorf("%s: got %q, want nothing", what, got)
	}
	for _, w := range want {
		if !strings.Contains(got, w) {
			t.Errorf("%s: %q is not in\n%s", what, w, got)
		}
	}
}
