package confirm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A RealVerdict says what became of a finding on real servers.
type RealVerdict string

// The verdicts.
const (
	Confirmed    RealVerdict = "confirmed"
	NotConfirmed RealVerdict = "not confirmed"
	Untried      RealVerdict = "cannot be tried"
)

// A Confirmation is a verdict and its evidence.
type Confirmation struct {
	Verdict  RealVerdict
	Evidence []string
	// Server is the version of kube-apiserver, and Trace the real run. They are empty if there was none.
	Server string
	Trace  *engine.Trace
	// Steps takes the place of Trace for a suite. It has a line for each step of the last real run.
	Steps []string
	// Quiet is how long the cluster had not changed when a state was judged, or 0 if no wait was shortened.
	Quiet time.Duration
}

func untried(why string) *Confirmation {
	return &Confirmation{Verdict: Untried, Evidence: []string{why}}
}

// failures returns the checks that a run fails, without those that only say that the run differs from its scenario.
func failures(r *run.Result) []string {
	return slices.DeleteFunc(r.Failed(), func(name string) bool { return slices.Contains(check.Told.Names(), name) })
}

// judge compares a real run with the simulated one.
func judge(simulated, actual *run.Result) *Confirmation {
	o := &Confirmation{Verdict: NotConfirmed, Trace: actual.Trace}
	expected, found := failures(simulated), failures(actual)
	var passing, others []string
	for _, c := range actual.Checks {
		switch {
		case c.OK && (len(expected) == 0 || slices.Contains(expected, c.Name)):
			passing = append(passing, c.Name+" passes: "+c.Message)
		case c.OK || !slices.Contains(found, c.Name):
		case isSameFailure(&c, simulated, actual):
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
	if len(expected) == 0 && len(others) > 0 { // a fix that holds only in the simulation is no fix
		o.Verdict, o.Evidence = Confirmed, slices.Concat(others, []string{"the simulated run passes, so the simulation or a short --settle is at fault"})
		return o
	}
	o.Evidence = passing
	for _, name := range expected {
		if !slices.ContainsFunc(actual.Checks, func(c check.Result) bool { return c.Name == name }) { // a built-in check has a result only if it fails
			o.Evidence = append(o.Evidence, name+" passes")
		}
	}
	if o.Evidence = slices.Concat(o.Evidence, others, faultsOf(actual)); len(expected) == 0 {
		o.Evidence = append(o.Evidence, "the simulated run passes too")
	}
	return o
}

// isSameFailure reports whether a check that fails on real servers fails in the same way in the simulation.
func isSameFailure(c *check.Result, simulated, actual *run.Result) bool {
	if !slices.ContainsFunc(simulated.Checks, func(s check.Result) bool { return s.Name == c.Name && !s.OK && s.Vacuous == c.Vacuous }) {
		return false
	}
	if ours := symptoms(c.Name, simulated); len(ours) > 0 {
		return slices.Contains(symptoms(c.Name, actual), ours[0])
	}
	// A scenario's own check, such as "the Site becomes ready", fails whenever the operator cannot work.
	return slices.Contains(check.Owed.Names(), c.Name) || len(breakdowns(simulated, actual)) == 0
}

// symptoms returns those of an oracle's differences, the most telling first.
func symptoms(name string, r *run.Result) (all []string) {
	if i := slices.IndexFunc(r.Violations, func(v run.OracleFailure) bool { return v.Check == name }); i >= 0 {
		for _, d := range r.Violations[i].Differences {
			all = append(all, d.Symptom())
		}
	}
	return all
}

// faultsOf says which faults were applied.
func faultsOf(r *run.Result) (lines []string) {
	for _, f := range r.Scenario.Schedule {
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
func obstacles(simulated, actual *run.Result) (all []string) {
	if fakes := answeredCalls(simulated.Trace); len(fakes) > 0 {
		all = append(all, "the simulated run got answers from fakes, which a real run lacks: "+strings.Join(fakes, ", "))
	}
	for _, point := range actual.Unapplied {
		if !slices.Contains(simulated.Unapplied, point) {
			all = append(all, "the real run never came to the fault at "+point)
		}
	}
	for _, e := range simulated.Events {
		if !slices.ContainsFunc(actual.Events, func(other run.DoneEvent) bool { return other.Index == e.Index }) {
			all = append(all, "the real run never came to the step "+simulated.Trace.Steps[e.Step].Point.Action())
		}
	}
	for _, c := range actual.Checks {
		switch failsInSimulation := slices.Contains(simulated.Failed(), c.Name); {
		case c.OK && c.Vacuous && failsInSimulation:
			all = append(all, c.Name+" has no result on the real servers ("+c.Message+"); on a busy machine, raise --settle")
		case !c.OK && !failsInSimulation && (c.Name == check.TimelineHappens || c.Name == check.InformersApply):
			all = append(all, c.Message)
		}
	}
	return append(all, breakdowns(simulated, actual)...)
}

// breakdowns returns what has kept the operator from doing its work in the real run only.
func breakdowns(simulated, actual *run.Result) (all []string) {
	for _, c := range actual.Checks {
		if !c.OK && (c.Name == check.NoExit || c.Name == check.Unserved || c.Name == check.NoForbidden) && !slices.Contains(simulated.Failed(), c.Name) {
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
func summaryOf(r *run.Result) string {
	if !r.Red() {
		return "every check passes"
	}
	return "failing: " + strings.Join(r.Failed(), ", ")
}
