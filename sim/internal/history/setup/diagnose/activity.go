package diagnose

import (
	"maps"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// isKind reports whether a kind in a trace is that of the sample.
func isKind(s *discover.Sample, kind string) bool { return state.BareKind(kind) == s.GetKind() }

func isSample(s *discover.Sample, ref engine.Ref) bool {
	return isKind(s, ref.Kind) && ref.Name == s.GetName()
}

// RequestsKind reports whether the operator's main process sent a request for the sample's kind.
func RequestsKind(s *discover.Sample, run *engine.Trace) bool {
	return slices.ContainsFunc(run.Steps, func(step engine.Step) bool {
		return step.Point.Process == discover.ProgramName && isKind(s, step.Point.Kind)
	})
}

// FindHandler reports whether any process of the operator handles the sample: the main process
// requests its kind, or a companion (another process of the installation) watches it. In the second
// case FindHandler sets s.Handler. A sample of a built-in kind always counts, because the operator
// may read it only after some other event.
func FindHandler(o *discover.Operator, s *discover.Sample, run *engine.Trace) bool {
	if s.Builtin || RequestsKind(s, run) {
		return true
	}
	i := slices.IndexFunc(o.Companions, func(c discover.Companion) bool { return len(watchedNamespaces(s, c.Name, run)) > 0 })
	if i >= 0 {
		s.Handler = o.Companions[i].Name
	}
	return i >= 0
}

// watchedNamespaces returns the namespaces in which a process watches the sample's kind; "" stands for
// all namespaces.
func watchedNamespaces(s *discover.Sample, process string, run *engine.Trace) (all []string) {
	for _, step := range run.Steps {
		if step.Point.Process == process && step.Point.Verb == "watch" && isKind(s, step.Point.Kind) {
			all = append(all, step.Point.Object)
		}
	}
	return all
}

// Acts reports whether the operator wrote anything but heartbeats (Leases and Events) after the
// user created the sample. Samples of some kinds cause no writes: the operator only reads them when
// it reconciles other objects.
func Acts(s *discover.Sample, run *engine.Trace) bool {
	created := false
	return slices.ContainsFunc(run.Steps, func(step engine.Step) bool {
		created = created || step.Point.Process == engine.User && isKind(s, step.Point.Kind)
		return created && step.Point.Process == s.Process() && slices.ContainsFunc(step.Changes, func(c engine.Change) bool {
			return c.After != nil && !check.Heartbeat(c.Ref, c.After.Content())
		})
	})
}

// DeletedByOperator reports whether the last change to the sample was its deletion by the operator.
func DeletedByOperator(s *discover.Sample, run *engine.Trace) (deleted bool) {
	eachChange(run, func(process string, c *engine.Change) {
		if isSample(s, c.Ref) {
			deleted = c.After == nil && process == s.Process()
		}
	})
	return deleted
}

// minNoOpUpdates is how many consecutive no-op updates of one object NoOpUpdates reports.
const minNoOpUpdates = 5

// NoOpUpdates returns the sorted kinds of the objects that a process kept updating without changing
// them. The usual cause is that it compares a desired object with one that has the server's defaults.
func NoOpUpdates(process string, run *engine.Trace) []string {
	counts := map[engine.Point]int{}
	for _, step := range run.Steps {
		p := step.Point
		if p.N = 0; p.Process != process || p.Verb != "update" || p.Detail != "" || step.Status() != http.StatusOK {
			continue
		}
		if counts[p]++; len(step.Changes) > 0 {
			counts[p] = 0
		}
	}
	kinds := map[string]bool{}
	for p, n := range counts {
		if n >= minNoOpUpdates {
			kinds[p.Kind] = true
		}
	}
	return slices.Sorted(maps.Keys(kinds))
}
