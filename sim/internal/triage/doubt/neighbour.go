package doubt

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/world/neighbours"
)

// rollout is how long another project's controller may keep updating the status of an object whose spec has changed.
const rollout = time.Minute

// absentController returns the kind of an object that another project's controller would still be working on after the
// user's last action, or "". The operator has written the object's spec and watches the kind. In a real cluster, the
// next change of that object's status would start another reconcile.
func (r *run) absentController() string {
	if len(r.Trace.Steps) == 0 {
		return ""
	}
	since := r.Trace.Steps[r.lastAction()].At - rollout
	var written []engine.Change
	attended, watched := map[string]bool{r.Sample.GetKind(): true}, map[string]bool{}
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		if step.Point.Verb == engine.VerbDeliver && r.byOperator(step) {
			watched[step.Point.Kind] = true
		}
		for _, c := range step.Changes {
			switch {
			case c.After == nil:
			case c.Before != nil && differs(c, "status"):
				// A simulated neighbour sets the status once, and does not react to a new spec.
				attended[c.Ref.Kind] = attended[c.Ref.Kind] || step.Point.Process != neighbours.Process
			case r.byOperator(step) && step.At >= since && (c.Before == nil || differs(c, "spec")):
				written = append(written, c)
			}
		}
	}
	for _, c := range slices.Backward(written) {
		kind := (&unstructured.Unstructured{Object: c.After.Content()}).GroupVersionKind().GroupKind()
		if watched[c.Ref.Kind] && !attended[c.Ref.Kind] && r.Operator.ReadyStatus(kind) != nil {
			return kind.String()
		}
	}
	return ""
}

func differs(c engine.Change, field string) bool {
	return !jsonobj.Equal(c.Before.Content()[field], c.After.Content()[field])
}
