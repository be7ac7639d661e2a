package replay

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A RenamedTest is a test of a saved schedule that the suite now has under another name.
type RenamedTest struct {
	From, To string
	// Evidence has a clause for each reason to believe that, such as "the same place".
	Evidence []string
}

// A MissingTest is a test of a saved schedule that does not run.
type MissingTest struct {
	Name   string
	Reason MissingReason
}

// A MissingReason says why a test does not run.
type MissingReason int

// The values of MissingReason.
const (
	// Gone means that no test has the name, and that the evidence singles out no other.
	Gone MissingReason = iota
	// Skipped means that the suite has the test.
	Skipped
	// NoSpecs means that the binary reports no spec at all.
	NoSpecs
	// Unfocused means that the source of the suite focuses on other specs, as with FIt.
	Unfocused
)

// maxCandidates is how many tests run under the saved schedule in place of one that is gone.
const maxCandidates = 5

// A follower finds the new names of the tests of a saved race.
type follower struct {
	task   *loop.T
	runner *analysis.SuiteRunner
	// whole is a run of all tests without faults.
	whole *suite.SuiteResult
	// race has the names that have been found so far.
	race    races.Race
	renamed []RenamedTest
}

// notRun returns the name of the last entry that a run has left out or skipped.
func notRun(s races.Schedule, r *suite.SuiteResult) (name string, found bool) {
	for _, e := range slices.Backward(s.Entries) {
		t := r.Test(e.Name)
		skipsLast := t != nil && t.State == wire.Skipped && e.Name == s.Last().Name
		if t == nil || skipsLast {
			return e.Name, true
		}
	}
	return "", false
}

// follow renames the entries that are gone. It begins with the test that fails, about which the file says most.
func (f follower) follow() follower {
	for fromEnd := 1; fromEnd <= len(f.race.Schedule.Entries); fromEnd++ {
		name := f.race.Schedule.Entries[len(f.race.Schedule.Entries)-fromEnd].Name
		if test := f.whole.Test(name); test != nil {
			f = f.withParents(name, test)
			continue
		}
		best := f.successorOf(name)
		if best == nil {
			break
		}
		f = f.withSuccessor(name, best)
	}
	return f
}

func (f follower) exists(name string) bool {
	return f.whole.Test(name) != nil || runquery.GroupOf(name, f.whole.Order) != nil
}

func (f follower) explain(name string) MissingTest {
	switch {
	case f.exists(name):
		return MissingTest{name, Skipped}
	case f.race.Test.Kind == wire.Spec && f.whole.Order == nil:
		return MissingTest{name, NoSpecs}
	}
	return MissingTest{name, Gone}
}

// isUnknown reports whether a test may have got its name after the race was saved.
func (f follower) isUnknown(name string) bool {
	return !f.race.Schedule.Runs(name) && !f.race.OtherSpecs.Has(name)
}

// successorOf returns the test that has replaced one, or nil unless the evidence singles one out.
func (f follower) successorOf(name string) *candidate {
	if f.exists(name) {
		return nil
	}
	all := f.candidates(name)
	slices.SortStableFunc(all, likelierFirst)
	all = all[:min(len(all), maxCandidates)]
	for _, c := range all { // random names repeat only if the same tests run
		trial := f.withSuccessor(name, c).race.Schedule
		r := f.runner.One(f.task, f.runner.Suite.Case(trial.Seed, trial.Plan()))
		if r == nil {
			return nil
		}
		if test := r.Test(c.test.Name); test != nil {
			c.compareOperations(&f.race, name, test)
		}
		if last := r.Test(trial.Last().Name); last != nil && last.Failure != nil {
			c.sameFailure = races.FailsInSavedFile(last.Failure, &f.race.Failure) && f.passesWithoutFaults(last.Name, trial)
		}
	}
	withObjects := 0
	for _, c := range all {
		if c.sameObjects {
			withObjects++
		}
	}
	all = slices.DeleteFunc(all, func(c *candidate) bool { return !c.isCredible(withObjects == 1) })
	slices.SortStableFunc(all, likelierFirst)
	isTie := len(all) > 1 && likelierFirst(all[0], all[1]) == 0
	if len(all) == 0 || isTie {
		return nil
	}
	return all[0]
}

// passesWithoutFaults reports whether a test needs the faults of a schedule to fail, if that schedule has any.
func (f follower) passesWithoutFaults(name string, s races.Schedule) bool {
	plain := f.whole.Test(name)
	passes := plain != nil && plain.Failure == nil
	return len(s.Faults()) == 0 || passes
}

func (f follower) candidates(name string) (all []*candidate) {
	isLast := name == f.race.Test.Name
	newSpecs := slices.DeleteFunc(slices.Concat(f.whole.Order...), func(spec string) bool { return !f.isUnknown(spec) })
	for _, test := range f.whole.Tests {
		differsFromSavedKind := isLast && f.race.Test.Kind != "" && test.Kind != f.race.Test.Kind
		isOtherKind := test.Kind == wire.SuiteNode || test.HasSpecs || differsFromSavedKind
		if isOtherKind || !f.isUnknown(test.Name) || f.whole.Test(test.Name) != test {
			continue
		}
		c := &candidate{test: test, likeness: Likeness(name, test.Name)}
		c.isOnlyNew = f.race.OtherSpecs != "" && slices.Equal(newSpecs, []string{test.Name})
		if isLast {
			c.comparePlace(&f.race, f.runner.Suite.Module)
		}
		c.compareOperations(&f.race, name, test)
		all = append(all, c)
	}
	return all
}

// withSuccessor replaces a test. If only the start of its name has changed, the other specs of that container follow.
func (f follower) withSuccessor(name string, c *candidate) follower {
	f = f.withName(name, c.test, c.evidence()...).withParents(name, c.test)
	from, to := name, c.test.Name
	for from != "" && to != "" && from[len(from)-1] == to[len(to)-1] {
		from = from[:len(from)-1]
		to = to[:len(to)-1]
	}
	for _, e := range f.race.Schedule.Entries {
		rest, isInside := strings.CutPrefix(e.Name, from)
		if test := f.whole.Test(to + rest); isInside && test != nil && !f.exists(e.Name) && f.isUnknown(test.Name) {
			f = f.withName(e.Name, test, "the same change of its name")
		}
	}
	return f
}

var goTestName = regexp.MustCompile(`^Test\S*$`)

// withParents makes the schedule run the Go tests that are now around a test. name is that test's saved name.
func (f follower) withParents(name string, test *suite.TestRun) follower {
	wasParent := func(e races.FaultedTest) bool {
		if f.exists(e.Name) {
			return false
		}
		mayHaveRunSpec := test.Kind == wire.Spec && goTestName.MatchString(e.Name)
		return strings.HasPrefix(name, e.Name+"/") || mayHaveRunSpec
	}
	for _, parent := range test.Parents {
		s := f.race.Schedule
		switch i := slices.IndexFunc(s.Entries, wasParent); {
		case s.Runs(parent):
		case i >= 0:
			f = f.withName(s.Entries[i].Name, f.whole.Test(parent), "the same test within it")
		default:
			f.race.Schedule = s.WithEntries([]races.FaultedTest{{Name: parent}}, s.Entries)
		}
	}
	return f
}

func (f follower) withName(from string, to *suite.TestRun, evidence ...string) follower {
	f.renamed = append(slices.Clip(f.renamed), RenamedTest{From: from, To: to.Name, Evidence: evidence})
	f.race = WithName(f.race, from, to.Test)
	return f
}

// WithName returns a race in which a test has replaced the one with some name.
func WithName(race races.Race, from string, to wire.Test) races.Race {
	if race.Test.Name == from {
		race.Test = to
	}
	race.Schedule.Entries = slices.Clone(race.Schedule.Entries)
	for i, e := range race.Schedule.Entries {
		if e.Name == from {
			race.Schedule.Entries[i].Name = to.Name
		}
	}
	race.Sides = slices.Clone(race.Sides)
	for i, side := range race.Sides {
		if side.Test == from {
			race.Sides[i].Test = to.Name
		}
	}
	return race
}
