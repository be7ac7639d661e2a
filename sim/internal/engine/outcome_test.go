package engine_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestOutcomeStatusAndClass(t *testing.T) {
	for _, want := range []struct {
		outcome string
		status  int
		class   engine.OutcomeClass
		failed  bool
	}{
		{"200", 200, engine.ClassOK, false},
		{"ok", 0, engine.ClassOK, false},
		{"ok ready", 0, engine.ClassOK, false},
		{"delivered", 0, engine.ClassOK, false},
		{"304", 304, engine.ClassOther, false},
		{"409 Conflict", 409, engine.ClassClientError, true},
		{"400 BadRequest: denied", 400, engine.ClassClientError, true},
		{"503 ServiceUnavailable", 503, engine.ClassServerError, true},
		{"connection reset", 0, engine.ClassReset, true},
		{"killed", 0, engine.ClassKilled, true},
		{protocol.Refused, 0, engine.ClassRefused, false},
		{"watch broken", 0, engine.ClassWatchBroken, false},
		{"4 pods are not ready", 0, engine.ClassOther, false},
		{"4xx", 0, engine.ClassOther, false},
		{"", 0, engine.ClassOther, false},
	} {
		s := engine.Step{Outcome: want.outcome}
		if s.Status() != want.status || s.Class() != want.class || s.Failed() != want.failed {
			t.Errorf("got status %d, class %d, failed %v; want %+v", s.Status(), s.Class(), s.Failed(), want)
		}
	}
}

func TestFaultProcessAndVerb(t *testing.T) {
	for action, p := range map[string]engine.Point{
		"start":                       {Process: "web", Verb: engine.VerbStart, N: 1},
		"list Pod":                    {Process: "web", Verb: "list", Kind: "Pod", N: 12},
		"call db:5432 x: list y SQL":  {Process: "web", Verb: engine.VerbCall, Kind: "db:5432", Object: "x: list y", Detail: "SQL", N: 1},
		"deliver Pod default/a ADDED": {Process: "web", Verb: engine.VerbDeliver, Kind: "Pod", Object: "default/a", Detail: engine.Added, N: 2},
	} {
		f := engine.Fault{Point: p.String()}
		if f.Process() != p.Process || f.Verb() != p.Verb || p.Action() != action {
			t.Errorf("%s: got process %q, verb %q, action %q", p, f.Process(), f.Verb(), p.Action())
		}
	}
}
