package fault

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// An entry says what it lacks or has too much of.
func TestEntries(t *testing.T) {
	for _, w := range Words.Words() {
		if problem := refused(t, w.Example); problem != "" && !strings.Contains(problem, "expected") {
			t.Errorf("the example of %s: %s", w.Name, problem)
		}
	}
	tests := []struct{ name, entry, want string }{
		{"no point", "{delay: 1s}", `:1:1: the fault needs the field "point"`},
		{"nothing", "{point: p}", ":1:1: the fault does nothing: expected " + syntax.Either(Words.Names())},
		{"mistyped", "{point: p, dellay: 1s}", `:1:12: unknown field of the fault "dellay" (did you mean "delay"?); see vmreplay explain delay`},
		{"two things", "{point: p, reset: true, status: 500}", `:1:25: "status" cannot stand beside "reset": a fault does one thing, and may be late`},
		{"a clock, and refused", "{point: p, clock: 1s, status: 500}", `:1:23: "status" cannot stand beside "clock": a fault does one thing, and may be late`},
		{"no failure", "{point: p, status: 600}", ":1:20: status: expected at most 599, found 600"},
		{"a restart of nothing", "{point: p, reset: true, restart: 1s}", `:1:25: "restart" goes with crash only`},
		{"one API server", "{point: p, stale: 1s}", ":1:12: stale: a single kube-apiserver is never behind: expected kube-apiserver.replicas: 2 in given.settings"},
		{"nobody leads", "{point: p, steal: true}", ":1:12: steal: no controller leads by a lease: expected one with replicas and leaderElection"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) { same(t, "problem", test.want, refused(t, test.entry)) })
	}
}

// What is simpler comes first: that a decision is late, what happens more often,
// and less of the same.
func TestSimpler(t *testing.T) {
	count := map[string]int{}
	for _, f := range slices.Concat(Simpler(engine.Fault{Point: "p", Effect: Pause(time.Second)})...) {
		count[Text(f)]++
	}
	if len(count) != len(strides)+3+4 {
		t.Errorf("found %v", count)
	}
	same(t, "of a delay", [][]engine.Fault{{{Point: "p", Delay: 5 * time.Millisecond}}}, Simpler(engine.Fault{Point: "p", Delay: 20 * time.Millisecond}))
}
