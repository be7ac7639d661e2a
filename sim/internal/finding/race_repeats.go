package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
)

// This file prints the races that have one fix as one finding. Only summaries are folded: JSON, JUnit and SARIF keep each race
// under its own ID, so a baseline or a saved file accepts exactly the races that it names.

// A foldedRace is a finding of some report, with what its fix would change.
type foldedRace struct {
	*Finding
	report int
	// code names the blamed code.
	code []string
	// repeats are the races that are printed with this one. isRepeat reports that this race is among those of another.
	repeats  []*Finding
	isRepeat bool
}

// foldRepeats returns copies of the reports in which one finding stands for all races with one fix.
func foldRepeats(reports []*Report) []*Report {
	var all []*foldedRace
	for i, r := range reports {
		for k := range r.Findings {
			all = append(all, newFoldedRace(&r.Findings[k], i))
		}
	}
	for _, takesUndecided := range []bool{false, true} { // a finding shows a race whose class is decided, if it has one
		for _, race := range all {
			if race.Race != nil && !race.isRepeat && race.isUndecided() == takesUndecided {
				race.takeRepeats(all)
			}
		}
	}
	folded := make([]*Report, len(reports))
	for i, r := range reports {
		folded[i] = new(*r)
		folded[i].Findings = nil
	}
	for _, race := range all {
		if r := folded[race.report]; !race.isRepeat {
			r.Findings = append(r.Findings, withRepeats(*race.Finding, race.repeats))
		}
	}
	return folded
}

func newFoldedRace(f *Finding, report int) *foldedRace {
	race := &foldedRace{Finding: f, report: report}
	if f.Race != nil {
		race.code = blamedCode(f)
	}
	return race
}

func (r *foldedRace) isUndecided() bool { return r.Race.Class == undecidedClass }

// takeRepeats also takes the repeats of each repeat, because a race with two culprits joins the races of both.
func (r *foldedRace) takeRepeats(all []*foldedRace) {
	group := []*foldedRace{r}
	for next := 0; next < len(group); next++ {
		for _, other := range all {
			if other != r && !other.isRepeat && r.mayStandFor(other) && haveOneFix(group[next], other) {
				other.isRepeat = true
				group = append(group, other)
				r.repeats = append(r.repeats, other.Finding)
			}
		}
	}
}

// mayStandFor keeps new, known and doubtful races apart, so that none hides one that fails the command. It keeps a race of the test
// apart from a bug of the controller too, but an undecided race contradicts neither.
func (r *foldedRace) mayStandFor(other *foldedRace) bool {
	if other.Race == nil {
		return false
	}
	classesAgree := r.Race.Class == other.Race.Class || other.isUndecided()
	isEquallyKnown := (r.Known == nil) == (other.Known == nil)
	return classesAgree && isEquallyKnown && r.Doubt == other.Doubt && r.Finding.IsAdvice() == other.Finding.IsAdvice()
}

// haveOneFix compares culprits only within a suite, because a culprit may name an object, and each suite has its own cluster.
func haveOneFix(a, b *foldedRace) bool {
	shareCulprit := a.report == b.report && intersect(a.Race.Culprits, b.Race.Culprits)
	shareLine := intersect(a.code, b.code) && lineIsEvidence(a, b)
	return shareCulprit || shareLine
}

// lineIsEvidence reports whether a common line shows that two races have one fix. The line of an undecided race is only where its
// fault has hit, and a helper that makes many requests is hit by unrelated ones. So such a race needs the same sort of fault as
// well, and beside another undecided race the same failed assertion.
func lineIsEvidence(a, b *foldedRace) bool {
	haveSameFault := a.Race.NeedsError == b.Race.NeedsError
	switch {
	case a.isUndecided() && b.isUndecided():
		return haveSameFault && a.Race.FailsAt == b.Race.FailsAt
	case a.isUndecided() || b.isUndecided():
		return haveSameFault
	}
	return true
}

func intersect(a, b []string) bool {
	return slices.ContainsFunc(a, func(text string) bool { return slices.Contains(b, text) })
}

// blamedCode names the line that a race blames, and the helper of the tests that holds this line, if any.
//
// The finding of a probe has only its culprits, because one line may read several kinds, and each needs its own watch.
func blamedCode(f *Finding) []string {
	source := f.Account.Source
	if source == nil || f.Race.Rule != "" {
		return nil
	}
	stack := stackOfCause(f)
	line := fmt.Sprintf("%s:%d", source.File, source.Line)
	switch {
	case len(stack) < 2:
		return []string{line}
	case strings.HasSuffix(source.File, "_test.go"):
		if f.Race.Class == testClass && isInHelper(stack) { // one wait in a helper usually cures all its lines
			return []string{line, source.File + " " + stack[0].Declaration()}
		}
	case len(source.Lines) > 0 && onlyReturns(source.Lines[len(source.Lines)-1].Text):
		return []string{line + " for " + stack[1].String()}
	}
	return []string{line}
}

// stackOfCause returns the blamed line with its callers, as far as an operation of the race has them. The first entry of
// Finding.Code is that line alone, and the others are the operations.
func stackOfCause(f *Finding) []callstack.Frame {
	blamed := f.positions()
	if len(blamed) == 0 {
		return nil
	}
	for _, operation := range f.Code[1:] {
		if i := slices.Index(operation.At, blamed[0]); i >= 0 {
			return callstack.ParseAll(operation.At[i:])
		}
	}
	return nil
}

// isInHelper reports whether a line is in a function that a test has called. The specs of a package are function literals in its
// initializer.
func isInHelper(stack []callstack.Frame) bool {
	function := stack[0].Declaration()
	return function != "init" && function != stack[len(stack)-1].Declaration()
}

// onlyReturns reports whether a line hands the result of its request to the caller, as "return c.Update(ctx, object)" does. Each
// caller then makes its own mistake with that result.
func onlyReturns(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "return ") }

// withRepeats returns a copy of a race that also lists the tests, IDs, lines and triggers of others.
func withRepeats(f Finding, repeats []*Finding) Finding {
	var labels []string
	for _, repeat := range repeats {
		f.Runs += repeat.Runs
		f.Race = f.Race.with(repeat.Race)
		if trigger := repeat.trigger(); len(trigger) > 0 && !slices.Equal(trigger, f.trigger()) {
			f.Also = append(slices.Clone(f.Also), Variant{Trigger: trigger})
		}
		if repeat.ID != f.ID { // another suite may have the same ID
			labels = append(labels, repeat.ID+" ("+cmp.Or(repeat.Race.FailsAt, repeat.Race.Test)+")")
		}
	}
	if labels != nil {
		f.Notes = append(slices.Clone(f.Notes), "the same cause gives "+strings.Join(labels, ", "))
	}
	return f
}
