package directed

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Owners are the controllers that can log one followed line. A run passes the line only if one of them runs.
type Owners struct {
	// Line is the place of the line in the report.
	Line        string
	Controllers []coverage.ReachingController
}

// Owners returns the owners of the followed lines. It leaves out a line that code outside the controllers can log too.
func (g *Goal) Owners() (all []Owners) {
	for _, l := range g.followed {
		if len(l.targets) == 0 {
			continue
		}
		if controllers := ownersOf(l.targets[0]); controllers != nil {
			all = append(all, Owners{l.Line.Origin.String(), controllers})
		}
	}
	return all
}

// ownersOf returns the controllers that can reach any of some places, or nil if a place belongs to none.
func ownersOf(places []*coverage.TargetLine) (all []coverage.ReachingController) {
	for _, t := range places {
		owners := t.Owners()
		if len(owners) == 0 {
			return nil
		}
		for _, o := range owners {
			if !slices.Contains(all, o) {
				all = append(all, o)
			}
		}
	}
	return all
}

// Kind returns the kind that all the controllers reconcile, or "" if there is no such kind.
func (o Owners) Kind() string {
	kind := o.Controllers[0].Kind
	if slices.ContainsFunc(o.Controllers, func(c coverage.ReachingController) bool { return c.Kind != kind }) {
		return ""
	}
	return kind
}

// Names names the controllers as alternatives.
func (o Owners) Names() string {
	var names []string
	for _, c := range o.Controllers {
		names = append(names, c.Name)
	}
	return "the controller " + strings.Join(names, " or ")
}

// RanIn reports whether one of the controllers has run in one of some runs, which may be nil.
func (o Owners) RanIn(runs []*run.Result) bool {
	return slices.ContainsFunc(runs, func(r *run.Result) bool {
		return r != nil && slices.ContainsFunc(o.Controllers, func(c coverage.ReachingController) bool { return c.Ran(r.Blocks) })
	})
}
