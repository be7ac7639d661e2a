package state

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestWhoHasWrittenAndDeletedAnObject(t *testing.T) {
	const terminating = " Secret s metadata: {deletionTimestamp: '2030-01-01T00:00:00Z'}"
	for _, test := range []struct {
		// remover is the process in whose request the object disappears, or "".
		name, writes, remover string
		written, deleted      bool
	}{
		{"only others write it", "user Secret s | other Secret s type: a", "", false, false},
		{"the operator creates it", "op Secret s", "", true, false},
		{"the operator changes it", "user Secret s | op Secret s type: a", "", true, false},
		{"the operator deletes it", "user Secret s", "op", false, true},
		{"the collector deletes it", "op Secret s", "collector", true, false},
		{"the operator begins the deletion", "user Secret s | op" + terminating, "", true, true},
		{"the user completes the operator's deletion", "user Secret s | op" + terminating, "user", true, true},
		{"the operator completes the user's deletion", "user Secret s | user" + terminating + " | op Secret s type: a", "op", true, false},
	} {
		trace := statetest.Trace(t, test.writes)
		if test.remover != "" {
			removal := engine.Change{Ref: engine.Ref{Kind: "Secret", Name: "s"}}
			trace.Steps = append(trace.Steps, engine.Step{Point: engine.Point{Process: test.remover}, Changes: []engine.Change{removal}})
		}
		o := NewLedger(trace, []string{"op"}).Objects[0]
		if o.IsWrittenByOperator() != test.written || o.IsDeletedByOperator() != test.deleted {
			t.Errorf("%s: got written %t and deleted %t, want %t and %t", test.name, o.IsWrittenByOperator(), o.IsDeletedByOperator(), test.written, test.deleted)
		}
	}
}

func TestTheDefaultObjectsOfANamespaceAreNoChildren(t *testing.T) {
	trace := statetest.Trace(t, "user Site s | op Namespace n | op ServiceAccount default")
	trace.Steps[1].Changes, trace.Steps = append(trace.Steps[1].Changes, trace.Steps[2].Changes...), trace.Steps[:2]
	if children := NewLedger(trace, []string{"op"}).End().Children(); len(children) != 1 || children[0].Ref.Kind != "Namespace" {
		t.Errorf("got the children %v, want only the Namespace", children)
	}
}

func TestHoldingFindsAKindWithItsGroup(t *testing.T) {
	trace := statetest.Trace(t, "user Site a | user Secret a")
	site := &trace.Steps[0].Changes[0].Ref
	site.Kind = "Site.example.com"
	end := NewLedger(trace, nil).End()
	for manifest, want := range map[string]*Object{
		"kind: Site, metadata: {name: a}":                   end.Objects[*site],
		"kind: Secret, metadata: {name: a}":                 end.Objects[engine.Ref{Kind: "Secret", Name: "a"}],
		"kind: Site, metadata: {name: b}":                   nil,
		"kind: Site, metadata: {name: a, namespace: shops}": nil,
		"kind: Pod, metadata: {name: a}":                    nil,
	} {
		if got := end.Holding(statetest.Decode(t, manifest)); got != want {
			t.Errorf("%s: got %v, want %v", manifest, got, want)
		}
	}
}
