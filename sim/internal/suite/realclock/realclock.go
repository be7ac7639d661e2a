// Package realclock checks whether the simulated clock has decided the verdict of a test.
//
// That clock differs from the one of go test in two ways: it starts at midnight, and computing takes no time on it. A failed
// test, and one that has passed after timing heavy work, therefore runs again in a control run without these differences. If the
// two runs disagree, the test gets a lack, and so has no verdict. The control run gives none either, because it cannot be repeated.
//
// A pass that may depend on the time of day alone gets a control run only if the code has asked for an hour or a day, or if
// that run is cheap.
package realclock

import (
	"context"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A control run may take slowdown times the real time of the run that it checks, and extraTime on top.
const (
	slowdown  = 2
	extraTime = 20 * time.Second
)

// A doubt is a result that the clock may have decided. The zero Test stands for what runs outside the tests, such as TestMain.
type doubt struct {
	test      wire.Test
	hasPassed bool
}

// A checker makes the control runs for one run.
type checker struct {
	ctx    context.Context
	run    suite.CaseRunner
	result *suite.SuiteResult
	// simulated repeats the run with the simulated clock.
	simulated suite.Invocation
	// present is the start of a clock that shows the present time of day.
	present time.Time
	// missedTimers holds the tests in which a control run could not fire a timer in time.
	missedTimers []wire.Test
}

// Check adds to the Lacks of r each test whose verdict depends on the clock. c is the invocation that has given r, and now is
// the real time.
func Check(ctx context.Context, run suite.CaseRunner, c suite.Invocation, r *suite.SuiteResult, now time.Time) {
	doubts := doubtsAbout(r)
	if len(doubts) == 0 {
		return
	}
	k := newChecker(ctx, run, c, r, now)
	k.settle(k.withoutConfirmed(doubts))
}

// CheckDate adds to the Lacks of r each test of r.MayUseDate that has passed, and that fails at the present time of day. It has
// the arguments of Check, and must follow that function. A pass stands if no control run can repeat it, because reading the clock
// is too common to be a reason for doubt by itself.
func CheckDate(ctx context.Context, run suite.CaseRunner, c suite.Invocation, r *suite.SuiteResult, now time.Time) {
	doubts := doubtsAboutDate(r)
	mayChangeFiles := isolation.HasConsent() // such a control run would have to go on to its end
	if !c.StartsToday || len(doubts) == 0 || mayChangeFiles {
		return
	}
	c.Args = c.Args.With("test.count", "1") // only the first result of each test has come cheap
	k := newChecker(ctx, run, c, r, now)
	differing := those(doubts, k.control(k.atPresent(), doubts).contradicts)
	for _, d := range those(differing, k.control(k.simulated, differing).confirms) {
		k.deny(d, wire.DateDecides)
	}
}

// doubtsAboutDate leaves out the tests that have timed heavy work, which Check has run at the present time of day already.
func doubtsAboutDate(r *suite.SuiteResult) (doubts []doubt) {
	if !r.HasVerdict() {
		return nil
	}
	isOpen := map[wire.Test]bool{}
	for _, test := range r.Successes {
		isOpen[test] = true
	}
	for _, test := range slices.Concat(r.TimedWork, suite.TestsOf(r.Failures)) {
		delete(isOpen, test)
	}
	for _, test := range r.MayUseDate {
		if isOpen[test] && r.LackOf(test) == "" {
			doubts = append(doubts, doubt{test: test, hasPassed: true})
		}
		delete(isOpen, test)
	}
	return doubts
}

func newChecker(ctx context.Context, run suite.CaseRunner, c suite.Invocation, r *suite.SuiteResult, now time.Time) *checker {
	if c.Args.GinkgoProcess() != nil {
		c = repetitionOf(c, r)
	}
	c.Computing = wire.IgnoresComputing
	k := &checker{ctx: ctx, run: run, result: r, simulated: c, present: c.Start}
	if c.StartsToday {
		k.present = now.Truncate(time.Second).Add(time.Second) // a token may have been issued in this second
	}
	return k
}

// doubtsAbout leaves out the tests that have no verdict anyway, and data races, which are mistakes on any clock.
func doubtsAbout(r *suite.SuiteResult) (doubts []doubt) {
	if !r.HasVerdict() {
		return nil
	}
	add := func(test wire.Test, hasPassed bool) {
		isKnown := slices.ContainsFunc(doubts, func(d doubt) bool { return d.test == test })
		if !isKnown && r.LackOf(test) == "" {
			doubts = append(doubts, doubt{test: test, hasPassed: hasPassed})
		}
	}
	for _, f := range r.Failures {
		if !f.HasDataRace() {
			add(f.Test, false)
		}
	}
	for _, test := range r.Unfinished {
		add(test, false)
	}
	failsOutsideTests := !r.Passed() && len(r.Failures)+len(r.Unfinished) == 0
	if failsOutsideTests && !r.RejectsFlags() && !r.FailsForFocus() {
		add(wire.Test{}, false)
	}
	for _, test := range r.TimedWork {
		if slices.Contains(r.Successes, test) {
			add(test, true)
		}
	}
	return doubts
}

// repetitionOf returns an invocation that repeats a plain run, and whose plan can select tests.
func repetitionOf(c suite.Invocation, r *suite.SuiteResult) suite.Invocation {
	c = c.Repetition(r)
	c.Plan.KeepsTrace = false
	return c
}

// withoutConfirmed drops the doubts whose tests have the same result on the real clock when only their neighbours run. That
// settles most doubts, at a small part of the cost of a large suite.
func (k *checker) withoutConfirmed(doubts []doubt) []doubt {
	isOfWholeSuite := func(d doubt) bool { return d.test.Kind != wire.GoTest && d.test.Kind != wire.Spec }
	neighbours := k.result.Neighbours(testsOf(doubts))
	if slices.ContainsFunc(doubts, isOfWholeSuite) || len(neighbours) == len(k.result.Begun) {
		return doubts
	}
	c := k.realistic()
	if c.Plan == nil {
		c = repetitionOf(c, k.result)
	}
	plan := *c.Plan
	plan.Tests = suite.NamesOf(neighbours)
	c.Plan = &plan
	return slices.DeleteFunc(doubts, k.control(c, doubts).confirms)
}

// settle repeats the whole run on the real clock, and finds the reason for each disagreement.
func (k *checker) settle(doubts []doubt) {
	onRealClock := k.control(k.realistic(), doubts)
	doubts = slices.DeleteFunc(doubts, onRealClock.confirms)
	differing := those(doubts, onRealClock.contradicts)

	// A control run also has private files, which may hold what the first run has left. That may explain a difference too.
	differing = those(differing, k.control(k.simulated, differing).confirms)

	var atPresent verdicts
	if k.simulated.StartsToday {
		atPresent = k.control(k.atPresent(), differing)
	}
	for _, d := range doubts {
		switch {
		case atPresent.contradicts(d):
			k.deny(d, wire.DateDecides)
		case slices.Contains(differing, d):
			k.deny(d, wire.ComputingDecides)
		case d.hasPassed, slices.Contains(k.missedTimers, d.test): // any other failure stands, but success must be proven
			k.deny(d, wire.ComputingUnchecked)
		}
	}
}

// atPresent returns the invocation that differs from the simulated one only in the time of day.
func (k *checker) atPresent() suite.Invocation {
	c := k.simulated
	c.Start = k.present
	return c
}

// realistic returns the invocation whose clock is closest to that of go test.
func (k *checker) realistic() suite.Invocation {
	c := k.atPresent()
	c.Computing = wire.ChargesComputing
	return c
}

func (k *checker) deny(d doubt, reason wire.RemarkKind) {
	k.result.Lacks = append(k.result.Lacks, suite.TestLack{Test: d.test, HasPassed: d.hasPassed, Remarks: []wire.Remark{{Kind: reason}}})
}

// verdicts says whether each test of a control run has passed. A test that the run has not decided has no entry.
type verdicts map[wire.Test]bool

func (v verdicts) confirms(d doubt) bool {
	passes, isDecided := v[d.test]
	return isDecided && passes == d.hasPassed
}

func (v verdicts) contradicts(d doubt) bool {
	passes, isDecided := v[d.test]
	return isDecided && passes != d.hasPassed
}

// control makes a control run for the tests of some doubts. A run that cannot start, or that is cut short, decides nothing.
func (k *checker) control(c suite.Invocation, doubts []doubt) verdicts {
	if len(doubts) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(k.ctx, slowdown*k.result.Took+extraTime)
	defer cancel()
	r, err := k.run(ctx, c.AsControl(testsOf(doubts)))
	if err != nil {
		return nil
	}
	v := verdicts(r.ControlVerdicts())
	k.missedTimers = append(k.missedTimers, r.MissedTimers...)
	for _, test := range r.MissedTimers {
		delete(v, test)
	}
	if !r.HasVerdict() {
		return v
	}
	for _, d := range doubts {
		_, hasEnded := v[d.test]
		if !hasEnded && slices.Contains(r.Unfinished, d.test) { // the test has crashed or timed out
			v[d.test] = false
		}
	}
	v[wire.Test{}] = r.Passed()
	return v
}

func those(doubts []doubt, holds func(doubt) bool) []doubt {
	return slices.DeleteFunc(slices.Clone(doubts), func(d doubt) bool { return !holds(d) })
}

func testsOf(doubts []doubt) (tests []wire.Test) {
	for _, d := range doubts {
		tests = append(tests, d.test)
	}
	return tests
}
