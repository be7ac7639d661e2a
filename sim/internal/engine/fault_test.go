package engine_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// effect adapts a function to engine.Effect.
type effect struct {
	apply func(*engine.Decision) engine.Outcome
}

func (e *effect) Apply(d *engine.Decision) engine.Outcome { return e.apply(d) }

func do(apply func(*engine.Decision) engine.Outcome) engine.Effect { return &effect{apply} }

func lose(d *engine.Decision) engine.Outcome {
	d.Execute()
	return d.Reset()
}

func breaking(tooLate bool) func(*engine.Decision) engine.Outcome {
	return func(d *engine.Decision) engine.Outcome { return d.Break(tooLate) }
}

func TestFaultsOfRequests(t *testing.T) {
	const second = "a: get Pod x #2"
	tests := []struct {
		name    string
		fault   engine.Fault
		actions []string
		served  int
		outcome string // the outcome of the second request
	}{
		{
			"delayed", engine.Fault{Delay: time.Second},
			[]string{"1ms respond 1 /Pod/x", "1ms respond 3 /Pod/x", "1.001s respond 2 /Pod/x"}, 3, "200",
		},
		{
			"refused", engine.Fault{Effect: do(func(d *engine.Decision) engine.Outcome { return d.Refuse(409) })},
			[]string{"1ms respond 1 /Pod/x", "1ms respond 2 " + conflict, "1ms respond 3 /Pod/x"}, 2, "409 Conflict",
		},
		{
			"reset", engine.Fault{Effect: do((*engine.Decision).Reset)},
			[]string{"1ms respond 1 /Pod/x", "1ms fail 2 read: connection reset by peer", "1ms respond 3 /Pod/x"}, 2, "connection reset",
		},
		{
			"applied, the reply lost", engine.Fault{Effect: do(lose)},
			[]string{"1ms respond 1 /Pod/x", "1ms fail 2 read: connection reset by peer", "1ms respond 3 /Pod/x"}, 3, "connection reset",
		},
		{
			"delayed and reset", engine.Fault{Delay: time.Second, Effect: do((*engine.Decision).Reset)},
			[]string{"1ms respond 1 /Pod/x", "1ms respond 3 /Pod/x", "1.001s fail 2 read: connection reset by peer"}, 2, "connection reset",
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			test.fault.Point = second
			e, s := newEngine(func(c *engine.Config) { c.Schedule = []engine.Fault{test.fault} })
			log := drive(e, map[time.Duration][]protocol.Arrival{
				0: {request(1, "a", "/Pod/x"), request(2, "a", "/Pod/x"), request(3, "a", "/Pod/x")},
			}, time.Minute)
			want(t, "actions", log, test.actions)
			if s.served != test.served {
				t.Errorf("the server answered %d requests, want %d", s.served, test.served)
			}
			if left := e.Unapplied(); len(left) > 0 {
				t.Errorf("not applied: %q", left)
			}
			for _, step := range steps(e) {
				if strings.Contains(step, second) && !strings.HasSuffix(step, second+": "+test.outcome) {
					t.Errorf("step is %q, want the outcome %q", step, test.outcome)
				}
			}
		})
	}
}

const conflict = `{"apiVersion":"v1","code":409,"details":{"kind":"Pod","name":"x"},"kind":"Status","message":"injected: Conflict","metadata":{},"reason":"Conflict","status":"Failure"}`

func TestFaultsOfWatches(t *testing.T) {
	tests := []struct {
		name  string
		fault engine.Fault
		want  []string
	}{
		{"delayed", engine.Fault{Delay: time.Second}, []string{"12ms send 1 d/a", "1.012s send 1 d/b", "1.012s send 1 d/c"}},
		{"broken", engine.Fault{Effect: do(breaking(false))}, []string{"12ms send 1 d/a", "12ms end 1 "}},
		{"broken for good", engine.Fault{Effect: do(breaking(true))}, []string{"12ms send 1 d/a", "12ms send 1 " + gone, "12ms end 1 "}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			test.fault.Point = "c: deliver Pod d/b ADDED #1"
			e, s := newEngine(func(c *engine.Config) { c.Schedule = []engine.Fault{test.fault} })
			e.After(engine.Point{Process: "user", Verb: engine.VerbDo}, 10*ms, func() engine.Outcome {
				for i, name := range []string{"d/a", "d/b", "d/c"} {
					s.watches[0].sink(pod(name, uint64(i+1)))
				}
				return engine.Outcome{Text: "ok"}
			})
			log := drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "c", "/Pod/watch")}}, time.Minute)
			want(t, "actions", log[1:], test.want)
			if broken := test.fault.Effect != nil; s.watches[0].closed != broken {
				t.Errorf("the server's watch is closed: %v, want %v", s.watches[0].closed, broken)
			}
		})
	}
}

const gone = `{"type":"ERROR","object":{"apiVersion":"v1","code":410,"details":{"kind":"","name":""},"kind":"Status","message":"injected: Gone","metadata":{},"reason":"Expired","status":"Failure"}}` + "\n"

// An ERROR event is the last of its watch.
func TestErrorEndsTheWatch(t *testing.T) {
	e, s := newEngine(nil)
	e.After(engine.Point{Process: "user", Verb: engine.VerbDo}, 10*ms, func() engine.Outcome {
		s.watches[0].sink(engine.Event{Type: engine.Error, Frame: func() []byte { return []byte("too old") }})
		return engine.Outcome{Text: "ok"}
	})
	log := drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "c", "/Pod/watch")}}, time.Minute)
	want(t, "actions", log, []string{"1ms open 1 ", "12ms send 1 too old", "12ms end 1 "})
}

func TestCrashes(t *testing.T) {
	for _, after := range []bool{false, true} {
		for _, point := range []string{"a: get Pod x #1", "kubelet: update Pod d/x #1"} {
			t.Run(fmt.Sprintf("after %v %s", after, point), func(t *testing.T) {
				killed, done := "", 0
				e, s := newEngine(func(c *engine.Config) {
					c.Schedule = []engine.Fault{{Point: point, Effect: do(func(d *engine.Decision) engine.Outcome {
						if after {
							d.Execute()
						}
						return d.Kill(3*time.Second, 0)
					})}}
					c.Kill = func(process string, restart time.Duration) error {
						killed = fmt.Sprintf("%s for %v", process, restart)
						return nil
					}
				})
				e.After(engine.Point{Process: "kubelet", Verb: "update", Kind: "Pod", Object: "d/x"}, ms, func() engine.Outcome {
					done++
					return engine.Outcome{Text: "200"}
				})
				drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "a", "/Pod/x")}}, time.Minute)
				process, carriedOut := "a", s.served
				if strings.HasPrefix(point, "kubelet") {
					process, carriedOut = "kubelet", done
				}
				if want := process + " for 3s"; killed != want {
					t.Errorf("killed %q, want %q", killed, want)
				}
				if want := map[bool]int{false: 0, true: 1}[after]; carriedOut != want {
					t.Errorf("carried out %d times, want %d", carriedOut, want)
				}
				if e.Healed() != ms+3*time.Second {
					t.Errorf("healed at %v, want 3.001s: when the process is up again", e.Healed())
				}
			})
		}
	}
}

func TestRepeatedUserAction(t *testing.T) {
	e, _ := newEngine(func(c *engine.Config) {
		c.Schedule = []engine.Fault{{Point: "user: patch Pod d/x #1", Effect: do(func(d *engine.Decision) engine.Outcome {
			d.Repeat(time.Second)
			return d.Run()
		})}}
	})
	e.After(engine.Point{Process: "user", Verb: "patch", Kind: "Pod", Object: "d/x"}, ms, func() engine.Outcome {
		return engine.Outcome{Text: "ok"}
	})
	e.Advance(time.Minute)
	want(t, "steps", steps(e), []string{"1ms user: patch Pod d/x #1: ok", "1.001s user: patch Pod d/x #2: ok"})
}

func TestUnapplied(t *testing.T) {
	e, _ := newEngine(func(c *engine.Config) {
		c.Schedule = []engine.Fault{
			{Point: "a: get Pod x #1", Delay: ms},
			{Point: "a: get Pod y #1", Delay: ms},
			{Point: "a: get Pod x #2", Effect: do(breaking(false))}, // Break does not apply to a request
		}
	})
	drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "a", "/Pod/x"), request(2, "a", "/Pod/x")}}, time.Minute)
	want(t, "unapplied", e.Unapplied(), []string{"a: get Pod y #1", "a: get Pod x #2"})
}

// Decisions that become due during a network partition run in order when it ends, and other
// processes are unaffected. A lease is stolen just before the fault's decision.
func TestPostponedDecisions(t *testing.T) {
	deposed := ""
	e, _ := newEngine(func(c *engine.Config) {
		c.Schedule = []engine.Fault{
			{Point: "a: get Pod x #1", Effect: do(func(d *engine.Decision) engine.Outcome { return d.CutOff(time.Second) })},
			{Point: "b: get Pod x #2", Effect: do((*engine.Decision).StealLease)},
		}
		c.Steal = func(process string) error {
			deposed = process
			return nil
		}
	})
	drive(e, map[time.Duration][]protocol.Arrival{
		0:        {request(1, "a", "/Pod/x"), request(2, "a", "/Pod/y"), request(3, "b", "/Pod/x"), request(4, "b", "/Pod/x")},
		500 * ms: {request(5, "a", "/Pod/z")},
	}, time.Minute)
	want(t, "steps", steps(e), []string{
		"1ms b: get Pod x #1: 200", "1ms user: steal Lease of b #1: ok", "1ms b: get Pod x #2: 200",
		"1.001s a: get Pod x #1: 200", "1.001s a: get Pod y #1: 200", "1.001s a: get Pod z #1: 200",
	})
	if left := e.Unapplied(); deposed != "b" || len(left) > 0 || e.Healed() != 1001*ms {
		t.Errorf("deposed %q, not applied %q, healed at %v", deposed, left, e.Healed())
	}
}
