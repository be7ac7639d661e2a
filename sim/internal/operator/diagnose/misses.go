package diagnose

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/world/callstack"
)

// Misses returns the unmet requests of some processes: systems that did not answer, and objects that never
// existed. Requests have call stacks if the run recorded exchanges.
func Misses(processes []string, r *simrun.Result) (all []coverage.Miss) {
	created := map[engine.Ref]bool{}
	note := func(changes []engine.Change) {
		for _, c := range changes {
			created[c.Ref], created[engine.Ref{Kind: c.Ref.Kind}] = true, true
		}
	}
	note(r.Trace.Given)
	for i := range r.Trace.Steps {
		note(r.Trace.Steps[i].Changes)
	}
	seen := map[string]bool{}
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		if !slices.Contains(processes, step.Point.Process) || step.Class() == engine.ClassOK {
			continue
		}
		var m coverage.Miss
		ref := engine.ParseKey(step.Point.Kind, step.Point.Object)
		if at := slices.IndexFunc(r.Advice, func(a simrun.Advice) bool { return Asks(step.Point, a) }); at >= 0 {
			m.Need = coverage.Need{Type: coverage.NeedsAnswer, Name: r.Advice[at].Subject}
		} else if step.Class() == engine.ClassRefused {
			m.Need = coverage.Need{Type: coverage.NeedsAnswer, Name: step.Point.Kind}
		} else if step.Point.Verb == "get" && step.Status() == http.StatusNotFound && !created[ref] {
			m.Need = coverage.Need{Type: coverage.NeedsObject, Name: "the " + ref.String()}
		} else {
			continue
		}
		callers := cmp.Or(step.Exchange, &engine.Exchange{}).Callers
		if key := m.Need.Name + strings.Join(callers, "\n"); !seen[key] {
			seen[key], m.Callers = true, callstack.ParseAll(callers)
			all = append(all, m)
		}
	}
	for _, read := range r.CacheReads {
		ref := engine.Ref{Kind: read.Kind, Namespace: read.Namespace, Name: read.Name}
		name := "the " + ref.String()
		if read.Name == "" {
			ref.Namespace, name = "", strings.TrimSuffix("a "+read.Kind+" with "+read.Labels, " with ")
		}
		if !read.Found && !created[ref] {
			all = append(all, coverage.Miss{Need: coverage.Need{Type: coverage.NeedsObject, Name: name}, Kind: read.Kind})
		}
	}
	return all
}
