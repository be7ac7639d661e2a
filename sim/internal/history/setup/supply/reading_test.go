package supply

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

func describeInputs(inputs []action.Input) (all []string) {
	for _, in := range inputs {
		text := in.String()
		if in.IsChild {
			text += ", a child"
		}
		if in.Borrowed {
			text += ", borrowed"
		}
		all = append(all, text)
	}
	return all
}

func TestInputsAreTheObjectsOfOthersThatTheOperatorReadsOrWrites(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	const batch = "metadata: {labels: {tier: batch}}"
	scaled, claimed, gone := manifestOf(t, "Deployment", "scaled", ""), manifestOf(t, "Blob", "claimed", ""), manifestOf(t, "Service", "gone", "")
	script := scriptWith(s,
		manifestOf(t, "Secret", "unread", ""), manifestOf(t, "Secret", "login", ""), scaled, claimed, gone,
		manifestOf(t, "Task", "unselected", ""), manifestOf(t, "Task", "first", batch), manifestOf(t, "Task", "second", batch), manifestOf(t, "Task", "third", batch),
	)
	r := newRecording()
	r.write(engine.User, manifestOf(t, "ConfigMap", "installed", ""))
	r.begin(script)
	r.readCache(protocol.CacheRead{APIVersion: "v1", Kind: "Secret", Namespace: "default", Name: "login", Found: true})
	r.readCache(protocol.CacheRead{APIVersion: "v1", Kind: "Secret", Namespace: "elsewhere", Name: "unread"})
	r.list("Task", "tier=batch")
	r.list("ConfigMap", "")
	r.list("Service", "")
	r.write(operator, scaled, claimed)
	r.remove(engine.User, gone)
	want := []string{"Secret default/login", "Deployment default/scaled, borrowed", "Blob default/claimed", "Task default/first", "Task default/second"}
	wantEqual(t, want, describeInputs(s.Inputs(script, r.Result)))
}

func TestInputsEndWithTheLastingChildren(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	script, r := scriptWith(s, manifestOf(t, "Task", "first", ""), manifestOf(t, "Task", "second", "")), newRecording()
	r.write(operator, manifestOf(t, "Secret", "startup", ""))
	r.begin(script).list("Task", "")
	gone := manifestOf(t, "Service", "gone", "")
	r.write(operator,
		gone, manifestOf(t, "Task", "own", ""),
		manifestOf(t, "Pod", "worker-x7k2p", "metadata: {generateName: worker-}"),
		manifestOf(t, "ConfigMap", "leaving", "metadata: {deletionTimestamp: '2030-01-01T00:00:00Z'}"),
	)
	r.remove(operator, gone)
	r.write("endpoints-controller", manifestOf(t, "Endpoints", "front", ""))
	wantEqual(t, []string{"Task default/first", "Task default/second", "Task default/own, a child"}, describeInputs(s.Inputs(script, r.Result)))
}

func TestOneNodeIsAnInput(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	script := scriptWith(s)
	r := newRecording().begin(script)
	r.write("kubelet", manifestOf(t, "Node", "node-a", ""), manifestOf(t, "Node", "node-b", ""), manifestOf(t, "Node", "node-c", ""))
	wantInputs := func(want ...string) {
		t.Helper()
		wantEqual(t, want, describeInputs(s.Inputs(script, r.Result)))
	}
	wantInputs()
	r.list("Node", "")
	wantInputs("Node node-a")
	r.write(operator, manifestOf(t, "ConfigMap", "placement", "data: {node: node-b}"))
	wantInputs("Node node-b", "ConfigMap default/placement, a child")
	r.write(operator, manifestOf(t, "Node", "node-c", "spec: {unschedulable: true}"))
	wantInputs("Node node-c, borrowed", "ConfigMap default/placement, a child")
}
