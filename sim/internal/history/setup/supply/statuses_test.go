package supply

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// comparesStatuses uses the constants of dependencies, and some literals.
const comparesStatuses = `meta.IsStatusConditionTrue(o.Status.Conditions, tasks.TaskFailed)
println(c.Type == tasks.TaskConditionComplete, c.Type == tasks.TaskReady, c.Type == batchv1.JobSuspended)
println(c.Type == "Degraded", c.Type == "Opaque", o.Status.Phase == "Aborted")`

func TestStatusesAreThoseThatTheCodeOrTheSchemaNames(t *testing.T) {
	s := surroundingsOf(t, programOf(comparesStatuses), nil)
	s.Operator.CRDs = append(s.Operator.CRDs, objects.Parse("", []byte(crdText("Bare", "subresources: {status: {}}")))...)
	for name, c := range map[string]struct {
		manifest map[string]any
		want     []string
	}{
		"the kind's own conditions, and the phases of its schema": {manifestOf(t, "Task", "a", ""), []string{"Failed", "Complete", "Pending", "Lost", "ready"}},
		"an object that is ready":                                 {manifestOf(t, "Task", "a", "status: {phase: Ready}"), []string{"Failed", "Complete", "Pending", "Lost", "not ready"}},
		"a schema that allows any content":                        {manifestOf(t, "Blob", "a", ""), []string{"Degraded", "ready"}},
		"no schema":                                               {statetest.Decode(t, "apiVersion: example.com/v1, kind: Bare"), nil},
		"no status subresource":                                   {manifestOf(t, "Memo", "a", ""), nil},
		"no CRD":                                                  {statetest.Decode(t, "apiVersion: other.example/v1, kind: Task"), nil},
		"a built-in kind":                                         {manifestOf(t, "Deployment", "a", ""), nil},
	} {
		var names []string
		for _, status := range s.Statuses(action.Input{Manifest: c.manifest}) {
			names = append(names, status.Name)
		}
		t.Run(name, func(t *testing.T) { wantEqual(t, c.want, names) })
	}
}

// The fields are a merge patch, so a status that has no phase sets the phase to null.
func TestAStatusObservesTheGenerationAndReplacesReadiness(t *testing.T) {
	s := surroundingsOf(t, programOf("println(c.Type == tasks.TaskFailed)"), nil)
	status := func(name, fields string) action.InputStatus {
		return action.InputStatus{Name: name, Fields: statetest.Decode(t, "observedGeneration: 3, "+fields)}
	}
	const notReady = "conditions: [{type: Ready, status: 'False'}, {type: Available, status: 'False'}]"
	ready := status("ready", "phase: Ready, conditions: [{type: Ready, status: 'True'}, {type: Available, status: 'True'}]")
	ready.Regress = new(status("not ready", "phase: null, "+notReady))
	wantEqual(t, []action.InputStatus{
		status("Failed", "phase: null, conditions: [{type: Failed, status: 'True', reason: Failed, message: Failed, lastTransitionTime: '2030-01-01T00:00:00Z', observedGeneration: 3}]"),
		status("Pending", "phase: Pending, "+notReady),
		status("Lost", "phase: Lost, "+notReady),
		ready,
	}, s.Statuses(action.Input{Manifest: manifestOf(t, "Task", "a", "metadata: {generation: 3}"), IsChild: true}))
}
