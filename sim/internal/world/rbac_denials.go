package world

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Denial is the first request of a process that RBAC rejected for lack of one permission.
type Denial struct {
	engine.Denial
	Process string
	// Point and At identify the request.
	Point engine.Point
	At    time.Duration
	// Callers is the call stack of the request, as in engine.Exchange. recorded is false if the run
	// did not record call stacks.
	Callers  []string
	recorded bool
	// Tolerated reports that the denial does not fail the no-forbidden check.
	Tolerated bool
}

// A process retries a request if it sends it retryCount times, each within retryGap of the previous
// one, with no watch event or write of its own in between.
const (
	retryCount = 3
	retryGap   = 5 * time.Second
)

// denials returns the denials of a run in order, one for each process and permission.
func (w *World) denials() (all []Denial) {
	if !w.Story.Given.RBAC.Enforced() {
		return nil
	}
	t := w.Engine.Trace()
	for i := range t.Steps {
		s := &t.Steps[i]
		if s.Denial == nil || slices.ContainsFunc(all, func(d Denial) bool { return d.matches(s) }) {
			continue
		}
		d := Denial{Denial: *s.Denial, Process: s.Point.Process, Point: s.Point, At: s.At, recorded: s.Exchange != nil}
		if d.recorded {
			d.Callers = s.Exchange.Callers
		}
		d.Tolerated = slices.Contains(w.Story.Given.RBAC.Tolerate, d.Permission) || d.Harmless && !d.isRetried(t.Steps[i:]) && !d.isReported(t.Notes)
		all = append(all, d)
	}
	return all
}

func (d *Denial) matches(s *engine.Step) bool {
	return s.Denial != nil && s.Point.Process == d.Process && s.Denial.Permission == d.Permission
}

// isRetried reports whether the process retries the denied request, as it does after an error. A
// probe in every reconcile is not a retry: an event or a longer interval precedes it.
func (d *Denial) isRetried(steps []engine.Step) bool {
	count, last := map[string]int{}, map[string]time.Duration{} // the number of attempts and the time of the last one, by object
	for i := range steps {
		switch s := &steps[i]; {
		case d.matches(s):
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
func (d *Denial) isReported(notes []engine.Note) bool {
	return slices.ContainsFunc(notes, func(n engine.Note) bool {
		if n.Process != d.Process || n.At < d.At {
			return false
		}
		quotesResponse := strings.Contains(n.Text, "cannot "+d.Permission.Verb+" ") && strings.Contains(n.Text, d.Permission.Resource) // matches the wording of kube-apiserver's 403 message
		if n.Source == engine.SourceProcess {
			return quotesResponse || n.At == d.At
		}
		return n.Source == lockstep.SourceLog && n.Op == "error" && quotesResponse
	})
}

// Summary returns the first line of the failed check's message. It is hashed into the IDs of
// findings, so it must not change.
func (d *Denial) Summary() string {
	return fmt.Sprintf("%s lacks the RBAC permission to %s", d.Process, d.Permission)
}

// Text describes the request, its origin and the rule that would allow it.
func (d *Denial) Text() string {
	lines := []string{d.Summary(), fmt.Sprintf("at %s, %s got 403: %s", check.FormatTime(d.At), d.Point.Action(), d.Message)}
	switch {
	case len(d.Callers) > 0:
		lines = append(lines, "the request comes from "+d.Callers[0])
	case d.recorded:
		lines = append(lines, "the request comes from a library, such as an informer or an event recorder")
	}
	lines = append(lines, d.Causes...)
	if len(d.GrantedIn) > 0 {
		lines = append(lines, "the permission is granted only in namespace "+strings.Join(d.GrantedIn, ", "))
	}
	role := "a ClusterRole with a ClusterRoleBinding"
	if d.Namespace != "" {
		role = "a role that is bound in namespace " + d.Namespace + " or cluster-wide"
	}
	if verb := d.Permission.Verb; verb == "escalate" || verb == "bind" {
		return strings.Join(append(lines, fmt.Sprintf("add the permissions that are not held to %s, or add this rule: %s", role, d.Permission.Rule())), "\n")
	}
	return strings.Join(append(lines, fmt.Sprintf("add this rule to %s: %s", role, d.Permission.Rule())), "\n")
}

// addForbidden adds a failed no-forbidden check if a process did not tolerate a denial.
func (w *World) addForbidden(results []check.Result) []check.Result {
	denials := slices.DeleteFunc(w.denials(), func(d Denial) bool { return d.Tolerated })
	if len(denials) == 0 {
		return results
	}
	var messages []string
	for i := range denials {
		messages = append(messages, denials[i].Text())
	}
	return append(results, check.Result{Name: check.NoForbidden, Message: strings.Join(messages, "\n"), After: denials[0].Point, At: denials[0].At, Pos: w.Story.Pos})
}

// addSourceLines replaces the no-forbidden check of r with that of an identical run which recorded
// call stacks.
func (r *Result) addSourceLines(detailed *Result) {
	isForbidden := func(c check.Result) bool { return c.Name == check.NoForbidden }
	if to, from := slices.IndexFunc(r.Checks, isForbidden), slices.IndexFunc(detailed.Checks, isForbidden); to >= 0 && from >= 0 {
		r.Checks[to], r.Denials = detailed.Checks[from], detailed.Denials
	}
}
