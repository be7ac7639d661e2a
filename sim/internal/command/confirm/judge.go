package confirm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/world"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Verdict says what became of a finding on real servers.
type Verdict string

// The verdicts.
const (
	Confirmed    Verdict = "confirmed"
	NotConfirmed Verdict = "not confirmed"
	Untried      Verdict = "cannot be tried"
)

// An Outcome is a verdict and its evidence.
type Outcome struct {
	Verdict  Verdict
	Evidence []string
	// Server is the version of kube-apiserver, and Trace the real run. They are empty if there was none.
	Server string
	Trace  *engine.Trace
	// Quiet is how long the cluster had not changed when a state was judged, or 0 if no wait was shortened.
	Quiet time.Duration
}

func untried(why string) *Outcome { return &Outcome{Verdict: Untried, Evidence: []string{why}} }

// aboutTheRun are the checks that fail if a run is not the one that the scenario describes. They are no findings.
var aboutTheRun = []string{check.ScheduleApplies, check.TimelineHappens, check.InformersApply, check.Unserved}

// judge compares a real run with the simulated one.
func judge(simulated, actual *world.Result) *Outcome {
	o := &Outcome{Verdict: NotConfirmed, Trace: actual.Trace}
	var passing, others []string
	for _, c := range actual.Checks {
		switch {
		case c.OK && (!simulated.Red() || slices.Contains(simulated.Failed(), c.Name)):
			passing = append(passing, c.Name+" passes: "+c.Message)
		case c.OK || slices.Contains(aboutTheRun, c.Name):
		case isSameFailure(c.Name, simulated, actual):
			o.Verdict, o.Evidence = Confirmed, append(o.Evidence, c.Name+" fails: "+c.Message)
		default:
			others = append(others, c.Name+" fails, but not as in the simulation: "+c.Message)
		}
	}
	if o.Verdict == Confirmed {
		o.Evidence = slices.Concat(o.Evidence, passing, faultsOf(actual))
		return o
	}
	if o.Evidence = obstacles(simulated, actual); len(o.Evidence) > 0 {
		o.Verdict, o.Evidence = Untried, append(o.Evidence, others...)
		return o
	}
	if !simulated.Red() && len(others) > 0 { // a fix that holds only in the simulation is no fix
		o.Verdict, o.Evidence = Confirmed, slices.Concat(others, []string{"the simulated run passes, so the simulation or a short --settle is at fault"})
		return o
	}
	o.Evidence = passing
	for _, name := range simulated.Failed() {
		if !slices.ContainsFunc(actual.Checks, func(c check.Result) bool { return c.Name == name }) { // a built-in check has a result only if it fails
			o.Evidence = append(o.Evidence, name+" passes")
		}
	}
	if o.Evidence = slices.Concat(o.Evidence, others, faultsOf(actual)); !simulated.Red() {
		o.Evidence = append(o.Evidence, "the simulated run passes too")
	}
	return o
}

// isSameFailure reports whether a check that fails on real servers fails in the simulation too, and for an oracle,
// whether a difference is the same in both.
func isSameFailure(name string, simulated, actual *world.Result) bool {
	if !slices.Contains(simulated.Failed(), name) {
		return false
	}
	ours, theirs := symptoms(name, simulated), symptoms(name, actual)
	return len(ours) == 0 || slices.Contains(theirs, ours[0])
}

// symptoms returns those of an oracle's differences, the most telling first.
func symptoms(name string, r *world.Result) (all []string) {
	if i := slices.IndexFunc(r.Violations, func(v oracle.Violation) bool { return v.Check == name }); i >= 0 {
		for _, d := range r.Violations[i].Differences {
			all = append(all, d.Symptom())
		}
	}
	return all
}

// faultsOf says which faults were applied.
func faultsOf(r *world.Result) (lines []string) {
	for _, f := range r.Story.Schedule {
		if !slices.Contains(r.Unapplied, f.Point) {
			line := "the proxy applied the fault at " + f.Point
			if f.Delay > 0 {
				line += fmt.Sprintf(", with a delay of %v", f.Delay)
			}
			lines = append(lines, line)
		}
	}
	return lines
}

// obstacles returns why a real run that lacks the failure is no evidence against it.
func obstacles(simulated, actual *world.Result) (all []string) {
	if fakes := answeredCalls(simulated.Trace); len(fakes) > 0 {
		all = append(all, "the simulated run got answers from fakes, which a real run lacks: "+strings.Join(fakes, ", "))
	}
	for _, point := range actual.Unapplied {
		if !slices.Contains(simulated.Unapplied, point) {
			all = append(all, "the real run never came to the fault at "+point)
		}
	}
	for _, c := range actual.Checks {
		if !c.OK && c.Name != check.ScheduleApplies && !slices.Contains(simulated.Failed(), c.Name) && (slices.Contains(aboutTheRun, c.Name) || c.Name == check.NoExit) {
			all = append(all, c.Message)
		}
	}
	accepted := map[engine.Point]bool{}
	for i := range simulated.Trace.Steps {
		s := &simulated.Trace.Steps[i]
		accepted[s.Point] = state.IsUserAction(s) && s.Class() == engine.ClassOK
	}
	for i := range actual.Trace.Steps {
		if s := &actual.Trace.Steps[i]; accepted[s.Point] && s.Class() != engine.ClassOK {
			all = append(all, fmt.Sprintf("the real server rejects the step %s, which the simulation accepts: %s", s.Point.Action(), s.Outcome))
		}
	}
	return all
}

// answeredCalls returns the external systems, commands in pods and logs that have answered in a run.
func answeredCalls(t *engine.Trace) (all []string) {
	for i := range t.Steps {
		s := &t.Steps[i]
		switch p := s.Point; {
		case s.Class() != engine.ClassOK && s.Status() == 0:
		case p.Verb == engine.VerbCall:
			all = append(all, p.Kind)
		case p.Kind == "Pod" && (p.Detail == "exec" || p.Detail == "log") && s.Class() == engine.ClassOK:
			all = append(all, "pods/"+p.Detail)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// summaryOf returns one line about a run.
func summaryOf(r *world.Result) string {
	if !r.Red() {
		return "every check passes"
	}
	return "failing: " + strings.Join(r.Failed(), ", ")
}
