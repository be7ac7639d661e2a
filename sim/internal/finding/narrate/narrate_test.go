package narrate

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

type revision map[string]any

func (revision) Ref() engine.Ref           { return engine.Ref{} }
func (revision) Version() uint64           { return 1 }
func (r revision) Content() map[string]any { return r }

func step(process, verb, kind, object, detail string) engine.Step {
	return engine.Step{Point: engine.Point{Process: process, Verb: verb, Kind: kind, Object: object, Detail: detail, N: 1}, Outcome: "200"}
}

// update returns a step that changes status.phase of an object.
func update(process, kind, object string) engine.Step {
	s := step(process, "update", kind, object, "")
	phase := func(value string) revision { return revision{"status": map[string]any{"phase": value}} }
	s.Changes = []engine.Change{{Type: engine.Modified, Ref: engine.ParseKey(kind, object), Before: phase("a"), After: phase("b")}}
	return s
}

func failure(t *engine.Trace, violations ...run.OracleFailure) *FailingRun {
	scenario := &run.LoadedScenario{Scenario: &scenario.Scenario{Controllers: []scenario.Controller{{Name: "operator"}}}}
	return &FailingRun{Run: &run.Result{Scenario: scenario, Trace: t, Violations: violations}, Check: &check.Result{Name: "c", Message: "wrong"}}
}

func TestFaults(t *testing.T) {
	trace := &engine.Trace{Steps: []engine.Step{
		step("operator", "create", "Job.batch", "default/sample-4", ""),
		step("operator", engine.VerbDeliver, "ConfigMap", "default/example", engine.Added),
		step("operator", engine.VerbDeliver, "Pod", "default/a", engine.Added),
		step("operator", engine.VerbDeliver, "Pod", "default/b", engine.Deleted),
		step("operator", "update", "Widget", "default/one", "status"),
		step("operator", "create", "Ingress", "default", ""),
		step("operator", engine.VerbDeliver, "Widget", "default/one", engine.Modified),
	}}
	at := func(i int) string { return trace.Steps[i].Point.String() }
	got := Faults(failure(trace).Run.Scenario, trace, []engine.Fault{
		{Point: at(0), Effect: fault.Status(500)},
		{Point: at(2), Delay: time.Minute},
		{Point: at(1), Delay: 5 * time.Millisecond},
		{Point: at(3), Delay: time.Second},
		{Point: at(4), Effect: fault.Crash{When: fault.After}},
		{Point: at(5), Effect: fault.Twice(true)},
		{Point: "operator: start #2", Delay: time.Second},
		{Point: trace.Steps[6].Point.Name() + " #2", Delay: time.Second},
	})
	want := []string{
		"creating Job sample-4 fails once with 500",
		"the operator sees 2 Pod events up to 1 min late",
		"the operator sees the new ConfigMap example 5 ms late",
		"the operator crashes just after updating the status of Widget one, and restarts",
		"creating an Ingress is executed twice",
		"operator: start #2 comes 1s late",
		"the operator sees a change of Widget one 1 s late",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// The title names what changed, which need not be the user's own object.
func TestAChangeOfANode(t *testing.T) {
	wrong := oracle.Difference{Object: engine.ParseKey("Deployment", "default/shop"), Field: "spec.replicas", Change: oracle.Changed, Expected: 3, Found: 2}
	trace := &engine.Trace{Steps: []engine.Step{update(engine.User, "Node", "node-a")}}
	violation := run.OracleFailure{Check: "c", Oracle: oracle.PathIndependent, Differences: []oracle.Difference{wrong}}
	if got := failure(trace, violation).Account(); got.Conduct != nil || got.Remedy != "" {
		t.Errorf("a reconcile may send no request, so nothing is known without a traced queue; got %q and %q", got.Conduct, got.Remedy)
	}
	trace.Notes = []engine.Note{{Process: "operator", Source: "queue", Op: protocol.QueueGet}}
	got := failure(trace, violation).Account()
	want := render.Account{
		Title:   "Deployment shop is not updated after Node node-a changes",
		Effect:  []string{"spec.replicas of Deployment shop is 2, but should be 3"},
		Conduct: []string{"the operator does not watch Node objects, so no reconcile follows"},
		Remedy:  "add Owns or Watches for this kind",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// The oracle expects the state before the restart, but that is the wrong one.
func TestARestartShowsTheRightState(t *testing.T) {
	created := oracle.Difference{Object: engine.ParseKey("Service", "default/shop"), Change: oracle.Extra}
	got := failure(&engine.Trace{}, run.OracleFailure{Check: "c", Oracle: oracle.RestartChangesNothing, Differences: []oracle.Difference{created}}).Account()
	if diff := cmp.Diff([]string{"Service shop is missing"}, got.Effect); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestARequestThatIsNeverRepeated(t *testing.T) {
	create := step("operator", "create", "Job", "default/a", "")
	failed := create
	failed.Outcome, create.Point.N = "500 InternalError", 2
	reconcile := func(after int) engine.Note {
		return engine.Note{Process: "operator", Source: "queue", Op: protocol.QueueGet, After: after}
	}
	for want, trace := range map[string]*engine.Trace{
		"the reconcile ends without an error or a requeue, and no event starts another|": {Steps: []engine.Step{failed}, Notes: []engine.Note{reconcile(0)}},
		"the operator reconciles again, but never repeats that request|updating Widget one (status.phase)": {
			Steps: []engine.Step{update("operator", "Widget", "default/one"), failed}, Notes: []engine.Note{reconcile(0), reconcile(2)},
		},
		"|": {Steps: []engine.Step{failed, create}, Notes: []engine.Note{reconcile(0), reconcile(1)}},
	} {
		f := failure(trace)
		f.Faults = []engine.Fault{{Point: failed.Point.String(), Effect: fault.Status(500)}}
		if a := f.Account(); strings.Join(a.Conduct, "")+"|"+a.Partial != want {
			t.Errorf("got %q and %q, want %q", a.Conduct, a.Partial, want)
		}
	}
}

// A write that the API server rejects is the cause only if it is the last one, and follows the user's change.
func TestRejectedWrite(t *testing.T) {
	written, rejected := update("operator", "Deployment", "default/web"), step("operator", "update", "Deployment", "default/web", "")
	rejected.Outcome = "422 Invalid"
	edit := update(engine.User, "Widget", "default/one")
	for _, test := range []struct {
		steps []engine.Step
		after int
		want  string
	}{
		{[]engine.Step{written, edit, rejected}, 1, "updating Deployment web fails with 422 Invalid"},
		{[]engine.Step{edit, rejected, written}, 0, ""},
		{[]engine.Step{rejected, edit}, 1, ""},
	} {
		if got := failure(&engine.Trace{Steps: test.steps}).rejectedWrite(written.Changes[0].Ref, test.after); got != test.want {
			t.Errorf("want %q, got %q", test.want, got)
		}
	}
}

func TestAHotLoopIsToldAboutTheMarkedRequest(t *testing.T) {
	trace := &engine.Trace{}
	for range 4 {
		trace.Steps = append(trace.Steps, step("operator", "update", "Deployment.apps", "default/web", ""), update("operator", "Widget", "default/one"))
	}
	f := failure(trace)
	f.Check, f.Mark = &check.Result{Name: check.HotLoop}, cause.Mark{Act: cause.Repeats, Request: "update Deployment.apps"}
	if a := f.Account(); a.Title != "The operator is in a hot loop, updating Deployment web" || len(a.Conduct) > 0 {
		t.Errorf("expected only the updates of the Deployment, found %+v", a)
	}
}
