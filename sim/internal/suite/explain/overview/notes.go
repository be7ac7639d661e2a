package overview

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A wording is a note about one test and about several. Each format takes the names of the tests.
type wording struct{ one, several string }

// A note says the same about some tests.
type note struct {
	wording
	tests []ExaminedFailure
}

// Notes returns each note about the failures once, with a few of the tests that it concerns.
func (o *Overview) Notes(page Page) (lines []string) {
	for _, n := range o.notes() {
		text := fmt.Sprintf(n.several, namesOf(n.tests))
		if len(n.tests) == 1 {
			text = fmt.Sprintf(n.one, n.tests[0].Description)
		}
		lines = append(lines, page.Fit(packagesOf(n.tests)+": "+text)...)
	}
	return lines
}

func (o *Overview) notes() (all []note) {
	for _, f := range o.failures {
		for _, w := range slices.Concat(f.onExplanation(), f.onTiming()) {
			i := slices.IndexFunc(all, func(n note) bool { return n.wording == w })
			if i < 0 {
				i = len(all)
				all = append(all, note{wording: w})
			}
			all[i].tests = append(all[i].tests, f)
		}
	}
	return all
}

// onExplanation says why the recorded repetition does not explain a failure, or returns nil.
func (f ExaminedFailure) onExplanation() []wording {
	if f.Repetition == nil || f.Repetition.State == wire.Failed || f.PassesAgain {
		return nil
	}
	repetition := repetitionName(f.Repetition.OnlyNeighbours)
	if f.Repetition.State == wire.Passed {
		return []wording{{
			"%s is not explained, because it passes in " + repetition,
			"%s are not explained, because they pass in " + repetition,
		}}
	}
	return []wording{{
		"%s is not explained, because " + repetition + " did not reach the failure: run the test alone",
		"%s are not explained, because " + repetition + " did not reach the failures: run each test alone",
	}}
}

// onTiming says what the control runs have shown. It returns nil if the test fails in both.
func (f ExaminedFailure) onTiming() []wording {
	switch {
	case f.PassesWith != suite.Usual:
		condition := "if the requests of the " + string(f.PassesWith) + " take longer"
		return []wording{{"sensitive to timing: %s passes " + condition, "sensitive to timing: %s pass " + condition}}
	case f.PassesAgain:
		return []wording{{
			"%s passes when the run is repeated, so it depends on something outside the simulation, such as a file",
			"%s pass when the run is repeated, so they depend on something outside the simulation, such as a file",
		}}
	case f.ExpectsControls && len(f.FailsWith) < 2 && !f.HasDataRace():
		return []wording{{
			"the control runs did not reach %s, so timing may matter there: run it alone to find out",
			"the control runs did not reach %s, so timing may matter there: run each alone to find out",
		}}
	}
	return nil
}
