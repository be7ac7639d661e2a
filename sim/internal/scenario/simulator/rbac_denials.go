package simulator

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A process retries a request if it sends it retryCount times, each within retryGap of the previous
// one, with no watch event or write of its own in between.
const (
	retryCount = 3
	retryGap   = 5 * time.Second
)

// denials returns the denials of a run in order, one for each process and permission.
func (w *SimulatedCluster) denials() (all []run.Denial) {
	if !w.Scenario.Given.RBAC.Enforced() {
		return nil
	}
	t := w.Engine.Trace()
	for i := range t.Steps {
		s := &t.Steps[i]
		if s.Denial == nil || slices.ContainsFunc(all, func(d run.Denial) bool { return repeatsDenial(&d, s) }) {
			continue
		}
		d := run.DenialAt(s)
		d.Tolerated = slices.Contains(w.Scenario.Given.RBAC.Tolerate, d.Permission) || d.Harmless && !isRetried(&d, t.Steps[i:]) && !isReported(&d, t.Notes)
		all = append(all, d)
	}
	return all
}

func repeatsDenial(d *run.Denial, s *engine.Step) bool {
	return s.Denial != nil && s.Point.Process == d.Process && s.Denial.Permission == d.Permission
}

// isRetried reports whether the process retries the denied request, as it does after an error. A
// probe in every reconcile is not a retry: an event or a longer interval precedes it.
func isRetried(d *run.Denial, steps []engine.Step) bool {
	count, last := map[string]int{}, map[string]time.Duration{} // the number of attempts and the time of the last one, by object
	for i := range steps {
		switch s := &steps[i]; {
		case repeatsDenial(d, s):
			object := s.Point.Object
			if s.At-last[object] > retryGap {
				count[object] = 0
			}
			count[object]++
			last[object] = s.At
			if count[object] == retryCount {
				return true
			}
		case s.Point.Process == d.Process && (s.Point.Verb == engine.VerbDeliver || len(s.Changes) > 0):
			clear(count)
		}
	}
	return false
}

// isReported reports whether the process logs the 403 as an error, or exits with it or right after it.
func isReported(d *run.Denial, notes []engine.Note) bool {
	return slices.ContainsFunc(notes, func(n engine.Note) bool {
		if n.Process != d.Process || n.At < d.At {
			return false
		}
		quotesResponse := strings.Contains(n.Text, "cannot "+d.Permission.Verb+" ") && strings.Contains(n.Text, d.Permission.Resource) // matches the wording of kube-apiserver's 403 message
		if n.Source == engine.SourceProcess {
			return quotesResponse || n.At == d.At
		}
		return n.Source == protocol.SourceLog && n.Op == "error" && quotesResponse
	})
}

// addForbidden adds a failed no-forbidden check if a process did not tolerate a denial.
func (w *SimulatedCluster) addForbidden(results []check.Result) []check.Result {
	denials := slices.DeleteFunc(w.denials(), func(d run.Denial) bool { return d.Tolerated })
	if len(denials) == 0 {
		return results
	}
	var messages []string
	for i := range denials {
		messages = append(messages, denials[i].Text())
	}
	return append(results, check.Result{Name: check.NoForbidden, Message: strings.Join(messages, "\n"), After: denials[0].Point, At: denials[0].At, Pos: w.Scenario.Pos})
}

// addSourceLines replaces the no-forbidden check of r with that of an identical run which recorded
// call stacks.
func addSourceLines(r, detailed *run.Result) {
	isForbidden := func(c check.Result) bool { return c.Name == check.NoForbidden }
	if to, from := slices.IndexFunc(r.Checks, isForbidden), slices.IndexFunc(detailed.Checks, isForbidden); to >= 0 && from >= 0 {
		r.Checks[to], r.Denials = detailed.Checks[from], detailed.Denials
	}
}
