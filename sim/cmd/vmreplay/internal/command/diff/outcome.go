package diff

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An outcome is what the runs of a scenario on both revisions say about a fix. The values appear in JSON.
type outcome string

const (
	proven       outcome = "proven"
	greenOnBoth  outcome = "green-on-both"
	redOnBoth    outcome = "red-on-both"
	inverted     outcome = "inverted"
	notStarted   outcome = "base-not-started"
	notExercised outcome = "base-not-exercised"
	unfit        outcome = "base-rejects-scenario"
	notRun       outcome = "not-run"
	noVerdict    outcome = "no-verdict"
	untraced     outcome = "untraced"

	// With these outcomes, the working tree passes the scenario as it is written.
	redNearby        outcome = "red-nearby"
	notExercisedHere outcome = "not-exercised-here"
)

var explanations = map[outcome]string{
	proven:      "red on the base, green here",
	greenOnBoth: "green on both revisions. Make the scenario trigger the bug and check its symptom, or name a base without the fix, such as HEAD~1",
	redOnBoth:   "red on both revisions. Complete the fix, or correct the check that fails here",
	inverted:    "green on the base, red here. Make the checks state the right behaviour; if they do, the change breaks it",
	notStarted:  "red on the base only because the operator did not start there. Supply what it lacks, or name a later base",
	notExercised: "red on the base, but an event, a fault, a trigger or a kind was missing there, so no check saw the bug. " +
		"Use only those that apply to both revisions",
	unfit:     "the base rejects the scenario. Use only objects that are valid on both revisions",
	notRun:    "not run. Give the scenario a controller of type tree that runs this operator; if init has recorded it, pass no arguments after --",
	noVerdict: "a run hung or was nondeterministic. Correct the cause below",
	untraced:  "a check could not be evaluated, because " + capability.MissingSet{capability.QueueTracing}.Explain(),
	redNearby: "red on the base, and red here with a similar schedule. The change only avoids or outlasts the saved fault, so complete the fix",
	notExercisedHere: "red on the base, but a fault had no effect here, and there is no similar schedule. " +
		"If the fix removes that request or event, add optional: true to the fault",
}

// judge returns the outcome of a scenario's runs on the base and on the working tree. It ignores the scenario's verdicts.
func judge(base, head *run.Result) outcome {
	switch {
	case base.Status != run.Judged || head.Status != run.Judged:
		return noVerdict
	case differsByUntracedCheck(base, head):
		return untraced
	case base.Red() && head.Red():
		return redOnBoth
	case head.Red():
		return inverted
	case !base.Red() && len(base.UntracedChecks()) > 0:
		return untraced
	case !base.Red():
		return greenOnBoth
	case slices.ContainsFunc(base.Scenario.Controllers, func(c scenario.Controller) bool { return failsToStart(&c, base, head) }):
		return notStarted
	case !sawViolation(base, head):
		return notExercised
	}
	return proven
}

// differsByUntracedCheck reports whether a check fails on one revision, and could not be evaluated on the other.
func differsByUntracedCheck(base, head *run.Result) bool {
	failsAny := func(r *run.Result, names []string) bool {
		return slices.ContainsFunc(r.Failed(), func(name string) bool { return slices.Contains(names, name) })
	}
	return failsAny(base, head.UntracedChecks()) || failsAny(head, base.UntracedChecks())
}

// failsToStart reports whether a process has not begun its work on the base. The run on the working tree shows whether that
// work includes a watch.
func failsToStart(c *scenario.Controller, base, head *run.Result) bool {
	watches := func(r *run.Result, processes ...string) bool {
		return slices.ContainsFunc(r.Trace.Steps, func(s engine.Step) bool {
			return s.Point.Verb == "watch" && slices.Contains(processes, s.Point.Process)
		})
	}
	replicas := append([]string{c.Name}, base.Scenario.Replicas()[c.Lease]...) // only the leader has to watch
	if watches(head, replicas...) && !watches(base, replicas...) {
		return true
	}
	sendsAny := slices.ContainsFunc(base.Trace.Steps, func(s engine.Step) bool { return s.Point.Process == c.Name && s.Point.Verb != engine.VerbStart })
	return slices.ContainsFunc(base.Exits, func(e run.Exit) bool {
		// A panic after the first request may be the reaction to an initial object.
		givesUpEarly := e.Stack == "" && len(base.Scenario.Timeline) > 0 && (len(base.Events) == 0 || e.At < base.Trace.Steps[min(base.Events[0].Step, len(base.Trace.Steps)-1)].At)
		return e.Process == c.Name && (givesUpEarly || !sendsAny)
	})
}

// sawViolation reports whether a check has failed on the base for what the operator did. If the scenario has not run as it
// is written, a missing result shows nothing, and only a crash or a wrong request counts.
func sawViolation(base, head *run.Result) bool {
	ofSetup := func(name string) bool {
		return slices.Contains([]string{check.ScheduleApplies, check.TimelineHappens, check.InformersApply, check.Unserved}, name)
	}
	rejectedOnlyOnBase := func(e run.DoneEvent) bool {
		return e.Failed && !slices.ContainsFunc(base.Events, func(o run.DoneEvent) bool { return o.Index == e.Index && !o.Failed }) &&
			slices.ContainsFunc(head.Events, func(o run.DoneEvent) bool { return o.Index == e.Index && !o.Failed })
	}
	asWritten := !slices.ContainsFunc(base.Failed(), ofSetup) && !slices.ContainsFunc(base.Events, rejectedOnlyOnBase)
	return slices.ContainsFunc(base.Checks, func(c check.Result) bool {
		return !c.OK && !c.Vacuous && !ofSetup(c.Name) && c.Name != check.ExpressionsFitSchemas && (asWritten || c.After != engine.Point{} || c.Name == check.NoPanic)
	})
}
