package setup

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

func TestMirrorPassesOnGuessesButNotTheChange(t *testing.T) {
	crd := func(name string) (o objects.RepositoryObject) {
		o.SetName(name)
		return o
	}
	head := &discover.Operator{Pod: agent.Pod{Args: []string{"--new"}}, CRDs: []objects.RepositoryObject{crd("added-by-the-change")}}
	base := &discover.Operator{Pod: agent.Pod{Args: []string{"--old"}}}
	m := NewMirror(head, base)
	head.Pod.Args, head.Pod.Env = append(head.Pod.Args, "--guessed"), map[string]string{"ZONE": "a"}
	head.CRDs, head.Stubs = append(head.CRDs, crd("foreign")), discover.StubEntries{"systems": {"shop"}}
	if first, second := m.Update(), m.Update(); !first || second {
		t.Error("want only the first update to change the inputs")
	}
	if !slices.Equal(base.Pod.Args, []string{"--old", "--guessed"}) || base.Pod.Env["ZONE"] != "a" || len(base.Stubs) != 1 || len(base.CRDs) != 1 || base.CRDs[0].GetName() != "foreign" {
		t.Errorf("the base has %+v, %v and %v", base.Pod, base.Stubs, base.CRDs)
	}
	head.CRDs = head.CRDs[:1]
	if m.Update(); len(base.CRDs) > 0 {
		t.Error("the base keeps a CRD that was withdrawn")
	}
}
