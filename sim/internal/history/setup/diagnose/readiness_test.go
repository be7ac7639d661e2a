package diagnose

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// afterCreation returns a trace in which the user creates a Gear, and the operator then writes some objects.
// Each is given by its fields in YAML flow style.
func afterCreation(writes ...string) *engine.Trace {
	var run engine.Trace
	last := map[engine.Ref]engine.Revision{}
	process := engine.User
	for _, fields := range append([]string{"kind: Gear, metadata: {name: one}"}, writes...) {
		o := objects.Parse("", []byte("{apiVersion: a/v1, "+fields+"}"))[0]
		c := engine.Change{Ref: engine.Ref{Kind: o.GetKind(), Name: o.GetName()}, After: revision{content: o.Object}}
		c.Before, last[c.Ref] = last[c.Ref], c.After
		run.Steps = append(run.Steps, engine.Step{Point: engine.Point{Process: process, Kind: o.GetKind()}, Outcome: "200", Changes: []engine.Change{c}})
		process = discover.ProgramName
	}
	return &run
}

func gearStatus(fields string) string {
	return "kind: Gear, metadata: {name: one}, status: {" + fields + "}"
}

func TestReadiness(t *testing.T) {
	const web = "kind: Deployment, metadata: {name: web}, spec: {replicas: 2}"
	const idle, never = "not exercised: the operator did nothing for it", "not exercised: it never became ready "
	for _, test := range []struct {
		writes []string
		want   string
	}{
		{nil, idle},
		{[]string{"kind: Gear, metadata: {name: one, finalizers: [a/b]}, spec: {}", "kind: Event, metadata: {name: e}"}, idle},
		{[]string{gearStatus("")}, idle},
		{[]string{gearStatus(`teeth: 0, parts: [], maker: {name: ""}`)}, idle},
		{[]string{gearStatus("teeth: 1")}, "no readiness reported (the operator acted on it)"},
		{[]string{gearStatus(`conditions: [{type: Ready, status: "True"}]`), gearStatus("phase: Pending")}, "became ready (Ready is True)"},
		{[]string{gearStatus(`phase: Running, conditions: [{type: Ready, status: "False", reason: NoLeader}]`)}, never + "(Ready is False: NoLeader)"},
		{[]string{gearStatus("phase: NotReady")}, never + "(phase: NotReady)"},
		{[]string{gearStatus("state: Cluster in healthy state")}, "became ready (state: Cluster in healthy state)"},
		{[]string{gearStatus("replicas: 3, readyReplicas: 1")}, never + "(readyReplicas: 1 of 3)"},
		{[]string{gearStatus(`conditions: [{type: DiskReady, status: "Unknown"}, {type: Synced, status: "True"}]`)}, never + "(DiskReady is Unknown)"},
		{[]string{gearStatus("stage: Pending"), gearStatus("stage: Created"), web}, never + "(its Deployment web is not ready)"},
		{[]string{gearStatus(`conditions: [{type: ReconcileSuccess, status: "True"}]`)}, "became ready (ReconcileSuccess is True)"},
		{[]string{gearStatus(`conditions: [{type: Healthy, status: "True"}]`), web}, never + "(its Deployment web is not ready)"},
		{[]string{gearStatus(`conditions: [{type: Ready, status: "True"}]`), web}, "became ready (Ready is True)"},
		{[]string{gearStatus("error: no disk")}, never + "(error: no disk)"},
		{[]string{"kind: ConfigMap, metadata: {name: c}"}, "no readiness reported (the operator acted on it)"},
		{[]string{web}, never + "(its Deployment web is not ready)"},
		{[]string{web, web + ", status: {readyReplicas: 2}"}, "no readiness reported (its workloads became ready)"},
	} {
		if got := Readiness(gear(""), afterCreation(test.writes...)).String(); got != test.want {
			t.Errorf("%q: want %q, got %q", test.writes, test.want, got)
		}
	}
}

// A sample without a status or workloads is not exercised if its reconciles keep failing.
func TestReadinessWithRepeatedErrors(t *testing.T) {
	for repeats, want := range map[int]coverage.ObjectStage{minRepeats - 1: coverage.Unreported, minRepeats: coverage.NeverReady} {
		run := afterCreation("kind: ConfigMap, metadata: {name: c}")
		note := engine.Note{Process: discover.ProgramName, Source: protocol.SourceLog, Op: "info", Text: "error for one: no address", After: len(run.Steps)}
		run.Notes = slices.Repeat([]engine.Note{note}, repeats)
		if got := Readiness(gear(""), run); got.State != want {
			t.Errorf("%d errors: want %s, got %s", repeats, want, got)
		}
	}
}

// Only a Service of the type LoadBalancer waits for another controller.
func TestUnattendedLoadBalancer(t *testing.T) {
	for serviceType, want := range map[string]int{"ClusterIP": 0, "LoadBalancer": 1} {
		step := creation(discover.ProgramName, "Service", "name: web}, spec: {type: "+serviceType)
		if got := Unattended(&discover.Operator{}, gear(""), &engine.Trace{Steps: []engine.Step{step}}); len(got) != want {
			t.Errorf("%s: want %d unattended kinds, got %v", serviceType, want, got)
		}
	}
}

func TestASampleThatTheOperatorOnlyDeletesIsNotExercised(t *testing.T) {
	for write, want := range map[string]bool{gearStatus("teeth: 1"): false, "kind: ConfigMap, metadata: {name: c}": true} {
		run := afterCreation(write)
		created := run.Steps[0].Changes[0]
		deletion := engine.Change{Ref: created.Ref, Before: created.After}
		run.Steps = append(run.Steps, engine.Step{Point: engine.Point{Process: discover.ProgramName}, Outcome: "200", Changes: []engine.Change{deletion}})
		if got := Readiness(gear(""), run); got.State.Exercised() != want {
			t.Errorf("after %s: got %s", write, got)
		}
	}
}

func TestUnreachedPhase(t *testing.T) {
	run := afterCreation(gearStatus("phase: Assembled"))
	for goal, want := range map[string]string{"Ready": "phase: Assembled, never Ready", "Dismantled": ""} {
		if got := UnreachedPhase(gear(""), run, func(_, value string) []string { return []string{value, goal} }); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
