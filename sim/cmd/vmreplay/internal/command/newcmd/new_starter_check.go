package newcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// A milestone is a condition that the operator has made true at some time.
type milestone struct {
	name, condition string
	at              time.Duration
}

// An observation holds what the operator did for a sample.
type observation struct {
	catalog scenario.Catalog
	sample  engine.Ref

	// children are expressions for the objects that the operator created after the sample.
	children                 []string
	ready, child, reconciled milestone
}

func (o *observation) observe(process string, run *engine.Trace) {
	created := false
	for i := range run.Steps {
		step := &run.Steps[i]
		for _, c := range step.Changes {
			created = created || c.Ref == o.sample
			if created && step.Point.Process == process && c.After != nil {
				o.note(c, step.At)
			}
		}
	}
}

func (o *observation) note(c engine.Change, at time.Duration) {
	object, after := o.expression(c.Ref), unstructured.Unstructured{Object: c.After.Content()}
	switch kind := o.catalog.Kind(c.Ref.Kind).Kind; {
	case c.Ref == o.sample:
		if condition := readyCondition(after.Object); condition != "" {
			o.ready = cmp.Or(o.ready, milestone{"ready", object + condition, at})
		}
		if after.Object["status"] != nil {
			o.reconciled = cmp.Or(o.reconciled, milestone{"has-status", "has(" + object + ".status)", at})
		} else if len(after.GetFinalizers()) > 0 {
			o.reconciled = cmp.Or(o.reconciled, milestone{"has-finalizer", "has(" + object + ".metadata.finalizers)", at})
		}
	case c.Before != nil || kind == "Event" || kind == "Lease" || slices.Contains(o.children, object):
	case len(after.GetOwnerReferences()) > 0: // the name may have a random suffix, or a hash of the spec
		o.children = append(o.children, object)
		owned := fmt.Sprintf("%s.exists(o, o.metadata.?ownerReferences.orValue([]).exists(r, r.kind == %q))", o.expression(engine.Ref{Kind: c.Ref.Kind}), after.GetOwnerReferences()[0].Kind)
		o.child = cmp.Or(o.child, milestone{"has-" + strings.ToLower(kind), owned, at})
	case after.GetGenerateName() == "":
		o.children = append(o.children, object)
		o.child = cmp.Or(o.child, milestone{"has-" + strings.ToLower(kind), object + " != null", at})
	}
}

// check returns the most telling milestone. If the operator did nothing, the result fails until the operator does.
func (o *observation) check() milestone {
	return cmp.Or(o.ready, o.child, o.reconciled, milestone{name: "has-status", condition: "has(" + o.expression(o.sample) + ".status)"})
}

// expression returns the expression for an object, or for all of its kind if the name is empty.
func (o *observation) expression(ref engine.Ref) string {
	switch function := o.catalog.Kind(ref.Kind).Func; {
	case function == "" && ref.Name == "":
		return fmt.Sprintf("objects(%q)", ref.Kind)
	case function == "":
		return fmt.Sprintf("object(%q, %q)", ref.Kind, ref.Key())
	case ref.Name == "":
		return expr.Plural(function) + "()"
	default:
		return fmt.Sprintf("%s(%q)", function, ref.Key())
	}
}

// readyCondition returns the end of an expression that says how an object reports that it is ready, or "".
func readyCondition(object map[string]any) string {
	if !state.ReadinessOf(object).Ready {
		return ""
	}
	status, _ := object["status"].(map[string]any)
	for _, name := range state.ReadyConditions {
		if state.Conditions(status["conditions"])[name]["status"] == "True" {
			return fmt.Sprintf(`.status.conditions.exists(c, c.type == %q && c.status == "True")`, name)
		}
	}
	if ready, _ := status["ready"].(bool); ready {
		return ".status.ready == true"
	}
	for _, field := range state.PhaseFields {
		if phase, _ := status[field].(string); state.MeaningOf(phase) == state.Working {
			return fmt.Sprintf(".status.%s == %q", field, phase)
		}
	}
	return ""
}
