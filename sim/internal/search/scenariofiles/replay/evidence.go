package replay

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/export"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// evidenceOf returns the failed checks of a run with the objects that they object to, or nil if no check fails.
// injected reports that the run has faults besides those of its scenario.
func evidenceOf(r *run.Result, injected bool) *overview.PageEvidence {
	if !r.Red() {
		return nil
	}
	var e overview.PageEvidence
	for _, c := range r.Scenario.Controllers {
		e.Operators = append(e.Operators, c.Name)
		e.FromSource = e.FromSource || c.Type == run.TypeTree
	}
	for _, c := range r.Checks {
		if !c.OK {
			failure := overview.PageFailure{Check: c.Name, After: c.After, Differences: differencesOf(r, c.Name)}
			if !injected {
				failure.Script = export.ScriptOf(r, c.Name)
			}
			e.Failures = append(e.Failures, failure)
		}
	}
	return &e
}

// differencesOf returns the differences that the named check found, if it is an oracle or a finalState check.
func differencesOf(r *run.Result, name string) (all []overview.PageDifference) {
	for _, v := range r.Violations {
		if v.Check == name {
			for _, d := range v.Differences {
				all = append(all, oracleDifference(d))
			}
		}
	}
	for _, c := range r.Scenario.Expect {
		if ends, ok := c.Demand.(*check.Ends); ok && c.Name == name && c.MadeFor(r.Variant) {
			for _, d := range ends.Mismatches(finalObjects(r.Trace)) {
				all = append(all, overview.PageDifference{Object: d.Object, Field: d.Field, Expected: overview.Value{JSON: d.Expected}, Found: overview.Value{JSON: d.Found}})
			}
		}
	}
	return all
}

func oracleDifference(d oracle.Difference) overview.PageDifference {
	out := overview.PageDifference{Object: d.Object, Field: d.Field}
	switch {
	case d.Change == oracle.Stuck:
		out.Expected.State, out.Found.State = "makes progress", fmt.Sprintf("stays %v", d.Found)
	case d.Change == oracle.Recreated && d.Field == "":
		out.Expected.State, out.Found.State = "stays deleted", "is created again"
	case d.Field == "" && d.Change == oracle.Missing:
		out.Expected.State = "exists"
	case d.Field == "":
		out.Found.State = "exists"
	default:
		out.Expected.JSON, out.Found.JSON = d.Expected, d.Found
	}
	return out
}

// finalObjects returns a function that looks up an object as it is at the end of a run.
func finalObjects(t *engine.Trace) func(kind, key string) map[string]any {
	objects := state.Objects{}
	objects.Apply(t.Given)
	for i := range t.Steps {
		objects.Apply(t.Steps[i].Changes)
	}
	return objects.Object
}
