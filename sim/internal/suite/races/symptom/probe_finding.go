package symptom

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// IdentifyViolation returns the ID of a violation. Like that of a race, it digests the text of lines and not their numbers.
func IdentifyViolation(s *suite.BuiltSuite, v probes.RuleViolation) string {
	what := string(v.Rule)
	for _, line := range v.Lines {
		what += "\n" + races.TextOf(s, line)
	}
	return ids.OfMistake("suite probe", v.Lines[0].File, what)
}

// RaceOfViolation returns the finding for a violation in r, the run of a schedule.
func RaceOfViolation(s *suite.BuiltSuite, schedule races.Schedule, r *suite.SuiteResult, v probes.RuleViolation) *races.Race {
	race := &races.Race{
		ID: IdentifyViolation(s, v), Class: races.ControllerBug, Schedule: schedule, Runs: 1,
		Test:    r.Test(schedule.Last().Name).Test,
		Failure: *failureOfViolation(v), Cause: v.Lines[0], Verdict: races.ProbeVerdict{Kind: v.Object.Kind, Rule: v.Rule, Title: v.Title, Fix: v.Fix},
		Trigger: triggerOfProbe(schedule, r, v), OtherSpecs: races.OtherSpecs(r.Order, schedule),
	}
	for _, seen := range v.Acts {
		race.Sides = append(race.Sides, races.RaceSide(seen))
	}
	if v.Culprit != "" {
		race.Culprits = []string{v.Culprit}
	}
	return race
}

func failureOfViolation(v probes.RuleViolation) *wire.FailedAssertion {
	return &wire.FailedAssertion{Message: v.Effect, Place: wire.StackLine{File: v.Lines[0].File, Line: v.Lines[0].Line}, Stack: v.Lines}
}

// triggerOfProbe returns Race.Trigger: where the test stops, and what the probe has done until the violation.
func triggerOfProbe(schedule races.Schedule, r *suite.SuiteResult, v probes.RuleViolation) []string {
	clauses := []string{fmt.Sprintf("%q stops %s", schedule.Last().Name, describeStop(r.Test(schedule.Last().Name), v.After))}
	if schedule.Probe.IsPaced {
		clauses = append(clauses, "the controllers are idle before each write of the test")
	}
	for _, step := range r.Probe.BegunSteps() {
		if step.Start > v.At {
			break
		}
		object := step.Target.Kind + " " + step.Target.Name
		switch step.Step {
		case wire.StepDelete:
			clauses = append(clauses, object+" is deleted")
		case wire.StepRecreate:
			clauses = append(clauses, object+" is created again")
		case wire.StepDeleteRest:
			clauses = append(clauses, "the test's other objects are deleted")
		}
	}
	return clauses
}

// describeStop names the last write of a test before its stop. after is the point of that write.
func describeStop(test *suite.TestRun, after string) string {
	i := slices.IndexFunc(test.Operations, func(o *suite.Operation) bool { return o.Point.String() == after })
	if i < 0 {
		return "at its end"
	}
	write := test.Operations[i]
	text := "after its " + write.Point.Verb + " of " + runquery.ObjectOf(write)
	if len(write.Stack) > 0 {
		inTest := max(slices.IndexFunc(write.Stack, wire.StackLine.InTestFile), 0) // many writes go through one helper
		text += " at " + write.Stack[inTest].String()
	}
	return text
}
