package checklint

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Warning is about a check that has tested nothing, a stub that never answered, or an input that
// the simulation ignores.
type Warning struct {
	Pos     scenario.Pos
	Message string
	// IsIgnoredInput is set for an object or event of the scenario. Such a warning belongs to the run even if Pos is in a fixture.
	IsIgnoredInput bool
	// CouldFail is set for a check that only reads a key which never existed, is no label, and resembles no other key.
	CouldFail bool
	// LeavesNoVerdict is set if the run's pass may be wrong. Other warnings, such as that of an unused stub, fail only with --strict.
	LeavesNoVerdict bool
}

// A Review says which checks and stubs of a scenario one run has exercised.
type Review struct {
	Warnings []Warning
	// Exercised holds the positions of the checks and stubs without a warning.
	Exercised []scenario.Pos
	// Notes are those of Ignored.
	Notes []string
}

// Add records a check or stub. An empty problem means that the run has exercised it.
func (r *Review) Add(at scenario.Pos, problem string) {
	if problem == "" {
		r.Exercised = append(r.Exercised, at)
	} else {
		r.Warnings = append(r.Warnings, Warning{Pos: at, Message: problem})
	}
}

// Combine removes from the reviews of several runs the warnings about whatever one of those runs has exercised. For
// example, an object that only the variant with the bug creates is not misspelled.
func Combine(reviews []Review) {
	exercised := map[scenario.Pos]bool{}
	for _, r := range reviews {
		for _, at := range r.Exercised {
			exercised[at] = true
		}
	}
	for i := range reviews {
		reviews[i].Warnings = slices.DeleteFunc(reviews[i].Warnings, func(w Warning) bool { return exercised[w.Pos] })
	}
}

// Review examines the checks and stubs of a finished run.
func (a *Analysis) Review(r *run.Result, authorship Authorship) (review Review) {
	if r.Status != run.Judged || slices.Contains(r.Failed(), check.ExpressionsFitSchemas) {
		return review
	}
	untraced := r.UntracedChecks()
	for i := range r.Scenario.Expect {
		c := &r.Scenario.Expect[i]
		at := slices.IndexFunc(r.Checks, func(result check.Result) bool { return result.Name == c.Name })
		if slices.Contains(untraced, c.Name) { // also in a generated scenario, which may be the regression test for this check
			review.Add(c.Pos, fmt.Sprintf("check %q: %s", c.Name, r.Checks[at].Message))
			continue
		}
		needNotApply := c.AllowAbsent || authorship.isGenerated(c, r.Scenario.Expect)
		isExempt := needNotApply && c.Demand.Traits().Condition.Source == ""
		if at < 0 || isExempt {
			continue
		}
		// Under the faults of a saved finding, a check that no longer applies may be the very failure that was found.
		if result := r.Checks[at]; !result.OK && result.Vacuous && !needNotApply && r.Scenario.Grace == 0 {
			review.Add(c.Pos, fmt.Sprintf("check %q: it fails only because it never applied, so it has tested nothing%s", c.Name, ifMeant))
			continue
		}
		problem, couldFail := a.problemOf(c, r.Checks[at], r, authorship)
		if problem == "" {
			review.Add(c.Pos, "")
			continue
		}
		review.Warnings = append(review.Warnings, Warning{Pos: c.Pos, Message: fmt.Sprintf("check %q: %s", c.Name, problem), CouldFail: couldFail})
	}
	reviewStubs(&review, r, authorship != Authored)
	return review
}

// The remedies with which warnings end.
const (
	ifMeant  = "; if that is meant, add allowAbsent: true to the check"
	tooEarly = "; add lasting: true, or name a later trigger with of"
)

// problemOf returns the first reason why a check could not have failed in a run, or "". couldFail is as in Warning.
func (a *Analysis) problemOf(c *check.Check, result check.Result, r *run.Result, authorship Authorship) (problem string, couldFail bool) {
	if _, onlyReports := c.Demand.(*check.Sometimes); onlyReports || !result.OK {
		return "", false
	}
	run, source := a.recordingOf(r.Trace), c.Demand.Traits().Condition.Source
	if r.Scenario.Grace > 0 && result.Vacuous && !c.Demand.Traits().End {
		return "", false // with a grace period, the faults may keep a check from applying
	}
	if source == "" {
		return problemWithoutExpression(c.Demand, result, run), false
	}
	missingKey := ""
	for _, p := range a.premisesOf(source) {
		if missingKey != "" && p.notYet == "" { // only an object or a list is independent of that key
			continue
		}
		unmet := a.unmet(p, run, c, result)
		if unmet == "" {
			continue
		}
		// The check of a saved finding has failed before, and the fix may be that the controller no longer adds a label.
		mayBeAbsent := p.isDataKey || authorship == Generated
		if !mayBeAbsent || p.isUpToController == nil || !p.isUpToController(run) {
			return unmet, false
		}
		missingKey = unmet
	}
	switch {
	case missingKey == "":
		return problemOfWhole(c, a.program(source), run), false
	case authorship == Generated:
		return "", false
	}
	return missingKey, true
}

// problemOfWhole is problemOf for an expression whose premises have all held.
func problemOfWhole(c *check.Check, program *expr.Program, run *recording) string {
	if c.AllowAbsent {
		return ""
	}
	if len(program.Kinds()) == 0 {
		return "the expression reads no object, so its value is the same in every run" + ifMeant
	}
	switch demand := c.Demand.(type) {
	case *check.Eventually:
		if at, _ := run.firstTrue(program); at == beforeSteps && !demand.Lasting && demand.Of.Event == "" && demand.Of.Offset == 0 && demand.OfWhen.Source == "" {
			return "the expression was true before the run began" + tooEarly
		}
	case *check.Never, *check.NotAtEnd: // an error makes these pass
		_, err := program.Eval(run.end(program.Kinds()))
		if _, absent := errors.AsType[*expr.Absent](err); err != nil && !absent {
			return fmt.Sprintf("the expression cannot be evaluated at the end of the run: %v%s", err, ifMeant)
		}
	}
	return ""
}

// unmet describes how a run failed to meet a premise of a check that passed, or returns "".
func (a *Analysis) unmet(p premise, run *recording, c *check.Check, result check.Result) string {
	waiting, _ := c.Demand.(*check.Eventually)
	if p.awaited && (waiting == nil || a.hasWaited(run, waiting, result)) {
		return ""
	}
	if at, held := a.firstTrue(run, p.test); held {
		if waiting != nil && !waiting.Lasting && at > result.At && p.notYet != "" {
			return fmt.Sprintf("it passed at %s, when %s%s", check.FormatTime(result.At), p.notYet, tooEarly)
		}
		return ""
	}
	if c.AllowAbsent && !p.slip {
		return ""
	}
	if p.holdsElsewhere != nil && p.holdsElsewhere(run) {
		return ""
	}
	if p.onlyIf != "" {
		if _, matters := a.firstTrue(run, p.onlyIf); !matters {
			return ""
		}
	}
	hint := ""
	if p.hint != nil {
		hint = p.hint(run)
	}
	switch {
	case hint == "" && p.needsHint:
		return ""
	case p.slip:
		return p.never + hint + p.remedy
	}
	return p.never + hint + ifMeant
}

// hasWaited reports whether the expression of a check was false before the check passed.
func (a *Analysis) hasWaited(run *recording, c *check.Eventually, result check.Result) bool {
	at, wasFalse := a.firstTrue(run, "!("+c.Expr.Source+"\n)") // the source may end with a comment
	return wasFalse && at <= result.At
}

func problemWithoutExpression(demand check.Demand, result check.Result, run *recording) string {
	if result.Vacuous {
		return result.Message + ifMeant
	}
	if result.Lacks != "" {
		return "it could not have failed, because the run lacks " + result.Lacks + ifMeant
	}
	switch demand := demand.(type) {
	case *check.Ends:
		if len(demand.Objects) == 0 {
			return "it could not have failed, because its list is empty: list the expected objects, or remove the check"
		}
	case *check.AtMost:
		if len(demand.Bounds) == 0 {
			return "it could not have failed, because its list is empty: list the limits, or remove the check"
		}
		for _, b := range demand.Bounds {
			if b.Under != "" && len(run.keysOf(b.Under)) == 0 {
				return "no " + b.Under + " ever existed" + ifMeant
			}
		}
	case *check.Rate: // with a limit above 0, the check itself fails if no request matches
		if keys := run.keysOf(demand.Kind); demand.AtMost == 0 && demand.Kind != "" && demand.Object != "" && !slices.Contains(keys, demand.Object) {
			return fmt.Sprintf("%s %s never existed%s%s", demand.Kind, demand.Object, keySuggestion(demand.Object, keys), ifMeant)
		}
	}
	return ""
}
