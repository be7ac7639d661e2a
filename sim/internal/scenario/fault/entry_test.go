package fault

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// TestEntries checks the errors for missing and conflicting fields in a schedule entry.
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
		{"two effects", "{point: p, reset: true, status: 500}", `:1:25: "status" cannot be combined with "reset": a fault has one effect and an optional delay`},
		{"clock combined with status", "{point: p, clock: 1s, status: 500}", `:1:23: "status" cannot be combined with "clock": a fault has one effect and an optional delay`},
		{"no failure", "{point: p, status: 600}", ":1:20: status: expected at most 599, found 600"},
		{"restart without crash", "{point: p, reset: true, restart: 1s}", `:1:25: "restart" is only valid with crash`},
		{"one API server", "{point: p, stale: 1s}", ":1:12: stale: a stale read needs several kube-apiserver replicas: expected kube-apiserver.replicas: 2 in given.settings"},
		{"no leader election", "{point: p, steal: true}", ":1:12: steal: no controller uses leader election: expected one with replicas and leaderElection"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) { same(t, "problem", test.want, refused(t, test.entry)) })
	}
}

// TestSimpler checks the order of shrinking: delays, then more common faults, then weaker forms of
// the same fault.
func TestSimpler(t *testing.T) {
	count := map[string]int{}
	for _, f := range slices.Concat(Simpler(engine.Fault{Point: "p", Effect: Pause(time.Second)})...) {
		count[Text(f)]++
	}
	if len(count) != len(substituteDelays)+3+4 {
		t.Errorf("found %v", count)
	}
	same(t, "of a delay", [][]engine.Fault{{{Point: "p", Delay: 5 * time.Millisecond}}}, Simpler(engine.Fault{Point: "p", Delay: 20 * time.Millisecond}))
}
