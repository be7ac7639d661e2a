package races

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A Caution is about a controller's conduct that no test has objected to. It fails nothing.
type Caution struct {
	// Kind and Place identify the advice. Place is a file and a line.
	Kind, Place string
	Text        string
}

// withAdvice adds the advice of one run to a list.
func withAdvice(all []Caution, r *suite.SuiteResult, m suite.Module) []Caution {
	add := func(kind, place, conduct string) {
		place = cmp.Or(place, "a line of a library")
		if !slices.ContainsFunc(all, func(a Caution) bool { return a.Kind == kind && a.Place == place }) {
			all = append(all, Caution{kind, place, conduct + " at " + place})
		}
	}
	for _, l := range r.Loops {
		add("hot loop", m.Relative(l.Place), fmt.Sprintf("the controller %q reconciles %s in a loop: each pass writes", l.Queue, l.Key))
	}
	for _, f := range r.Storms {
		add("no back-off", f.String(), "a controller retries a failed write without back-off")
	}
	for _, p := range r.Panics {
		add("recovered panic", p.Place, fmt.Sprintf("a controller recovers from the panic %q", p.Value))
	}
	return all
}
