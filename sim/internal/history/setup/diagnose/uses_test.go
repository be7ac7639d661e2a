package diagnose

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A namedRevision is an engine.Revision with a name and content.
type namedRevision struct {
	revision
	ref engine.Ref
}

func (r namedRevision) Ref() engine.Ref { return r.ref }

// creation returns a step in which a process creates an object, given in YAML flow style.
func creation(process, kind, metadata string) engine.Step {
	o := objects.Parse("", []byte("{apiVersion: v1, kind: "+kind+", metadata: {"+metadata+"}}"))[0]
	ref := engine.Ref{Kind: kind, Namespace: o.GetNamespace(), Name: o.GetName()}
	return engine.Step{
		Point:   engine.Point{Process: process, Verb: "create", Kind: kind, Object: ref.Key()},
		Changes: []engine.Change{{Type: engine.Added, Ref: ref, After: namedRevision{revision{content: o.Object}, ref}}},
	}
}

func sent(verb, kind, object, outcome string) engine.Step {
	return request(discover.ProgramName, verb, kind, object, outcome).Steps[0]
}

// A run depends on an object only if the operator read it, not if its cache merely held it.
func TestUsesObject(t *testing.T) {
	result := &engine.Trace{Steps: []engine.Step{creation(engine.User, "Secret", "name: a, namespace: x, labels: {role: key}"), sent("watch", "Secret", "", "200")}}
	for want, all := range map[bool][][]protocol.CacheRead{
		true:  {nil, {{Kind: "Secret", Namespace: "x", Name: "a", Found: true}}, {{Kind: "Secret", Labels: "role=key", Found: true}}},
		false: {{{Kind: "Secret", Namespace: "x", Name: "b", Found: true}}, {{Kind: "Secret", Labels: "role=lock", Found: true}}, {{Kind: "Pod", Found: true}}},
	} {
		for _, reads := range all {
			if got := UsesObject([]string{discover.ProgramName}, &run.Result{Trace: result, CacheReads: reads}, engine.Ref{Kind: "Secret", Namespace: "x", Name: "a"}); got != want {
				t.Errorf("%+v: got %v", reads, got)
			}
		}
	}
}

func TestTelemetryDoesNotHinder(t *testing.T) {
	at := func(seconds time.Duration, s engine.Step) engine.Step {
		s.Raised, s.At = seconds*time.Second, seconds*time.Second
		return s
	}
	call := func(host, path string) engine.Step { return sent(engine.VerbCall, host, path, protocol.Refused) }
	event := creation(discover.ProgramName, "Event", "name: e")
	event.Changes[0].After.Content()["message"] = "cannot reach queue:4222"
	result := &engine.Trace{Steps: []engine.Step{
		call("stats.example", "/start"), call("queue:4222", "/"),
		at(30, creation(engine.User, "Gear", "name: one")), at(30, sent(engine.VerbDeliver, "Gear", "one", "delivered")),
		at(30, call("stats.example", "/created")), at(30, call("db-0.shop:5432", "/")), at(30, event), at(60, call("updates.example", "/")),
	}}
	for host, want := range map[string]bool{"stats.example": false, "updates.example": false, "other": false, "db-*.shop:5432": true, "queue:4222": true} {
		if got := Hindered([]string{discover.ProgramName}, result, run.Advice{Kind: run.UnansweredHost, Subject: host}); got != want {
			t.Errorf("%s: got %v, want %v", host, got, want)
		}
	}
}
