package history

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

func (s *Scenario) timing() oracle.Timing {
	return oracle.Timing{Slow: s.Slow, Periodic: s.Period != 0, Scheduled: s.Generated && state.HasSchedule(s.Script().Final())}
}

// SkipChecks leaves out the named general checks, which fail even without faults, and reports whether it
// did. If any name is not that of a general check in use, SkipChecks changes nothing.
func (s *Scenario) SkipChecks(names []string) bool { return s.Checks.Skip(names, s.timing()) }

// SetBounds sets how many objects the operator may create, and which kinds it must keep creating, from what
// the runs without faults showed. known are the kinds that every scenario has.
func (s *Scenario) SetBounds(atMost []check.Bound, periodic []check.KeepsMaking, known []expr.Kind) {
	atMost, periodic = slices.Clone(atMost), slices.Clone(periodic)
	for i := range atMost {
		atMost[i].Kind, atMost[i].Under = s.qualify(atMost[i].Kind, known), s.qualify(atMost[i].Under, known)
	}
	for i := range periodic {
		periodic[i].Kind = s.qualify(periodic[i].Kind, known)
	}
	s.Checks.AtMost, s.Checks.Periodic = atMost, periodic
}

// qualify converts the name of a kind in a trace to its name in a scenario. If several groups have a
// kind, a trace uses the bare name for the one that was defined first, but a scenario must add the group.
func (s *Scenario) qualify(kind string, known []expr.Kind) string {
	var qualified []string
	for _, k := range known {
		switch {
		case k.Kind != kind:
		case k.Standard:
			return kind
		case k.Name == kind:
			qualified = slices.Insert(qualified, 0, k.Full())
		default:
			qualified = append(qualified, k.Full())
		}
	}
	for _, k := range s.Operator.CRDs {
		group, _, _ := unstructured.NestedString(k.Object, "spec", "group")
		if name, _, _ := unstructured.NestedString(k.Object, "spec", "names", "kind"); name == kind && !slices.Contains(qualified, kind+"."+group) {
			qualified = append(qualified, kind+"."+group)
		}
	}
	if len(qualified) < 2 {
		return kind
	}
	return qualified[0]
}
