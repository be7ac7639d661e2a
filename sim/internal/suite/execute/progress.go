package execute

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// progress collects the events of a test binary into a SuiteResult.
type progress struct {
	suite.SuiteResult
	active []*activeTest
	// awaited holds the tests of Invocation.Control that have not ended.
	awaited []wire.Test
	end     *wire.End
	retries laterPasses
	// setUpRemarks are those from outside all tests, and from Ginkgo's set-up.
	setUpRemarks []wire.Remark
	// typeChecks returns the places at which the suite's source asks a connection for its type.
	typeChecks func() []typeCheck
}

// An activeTest has begun and not ended.
type activeTest struct {
	suite.FailedTest
	paused, hasSpecs, partFailed bool
	// ownRemarks lacks the remarks from the time of the test's subtests and specs.
	ownRemarks []wire.Remark
}

// contains reports whether another test is a part of this one.
func (a *activeTest) contains(t wire.Test) bool {
	return !a.paused && naming.Contains(a.Test, t)
}

func (p *progress) observe(change wire.TestProgress) {
	i := slices.IndexFunc(p.active, func(a *activeTest) bool { return a.Test == change.Test })
	began := i >= 0
	if !began {
		i = len(p.active)
		p.active = append(p.active, &activeTest{FailedTest: suite.FailedTest{Test: change.Test}})
	}
	if !began && change.State == wire.Running && change.Kind != wire.SuiteNode {
		p.Begun = append(p.Begun, change.Test)
	}
	a := p.active[i]
	a.paused = change.State == wire.Paused
	if a.paused || change.State == wire.Running {
		return
	}
	p.active = slices.Delete(p.active, i, i+1)
	for _, outer := range p.active {
		if outer.contains(a.Test) {
			outer.hasSpecs = outer.hasSpecs || a.Kind != wire.GoTest
			outer.partFailed = outer.partFailed || change.State == wire.Failed
		}
	}
	if change.IsListed {
		p.countListed(a.Test, began)
		return
	}
	p.count(a, change, began)
	p.retries.observe(change)
	switch change.State {
	case wire.Passed:
		p.Successes = append(p.Successes, a.Test)
	case wire.Skipped:
		p.Skips = append(p.Skips, a.Test)
	default:
	}
	if i := slices.Index(p.awaited, a.Test); i >= 0 {
		p.awaited = slices.Delete(p.awaited, i, i+1)
		if change.State == wire.Passed && !slices.Contains(p.awaited, a.Test) {
			p.ControlPasses = append(p.ControlPasses, a.Test)
		}
	}
}

// noteGinkgo marks the running Go tests as containers of specs. A process of ginkgo -p may get no spec, and its Go test
// would then count as a test of its own.
func (p *progress) noteGinkgo() {
	for _, a := range p.active {
		if a.Kind == wire.GoTest && !a.paused {
			a.hasSpecs = true
		}
	}
}

func (p *progress) count(a *activeTest, end wire.TestProgress, began bool) {
	isSelected := began || end.State != wire.Skipped
	switch {
	case a.Kind == wire.GoTest && !end.HasSubtests:
		p.Counts.SelectedTests++
	case a.Kind == wire.Spec && isSelected:
		p.Counts.SelectedSpecs++
	}
	switch {
	case end.State == wire.Failed && !a.partFailed:
		p.Counts.Failed++
		p.Failures = append(p.Failures, a.FailedTest)
	case end.HasSubtests || a.hasSpecs || a.Kind == wire.SuiteNode:
		if end.State == wire.Passed {
			p.Containers = append(p.Containers, a.Test)
		}
	case end.State == wire.Passed:
		p.Counts.Passed++
	default:
		p.Counts.Skipped++
	}
	p.noteLack(a, end, began)
}

// noteLack records what the simulation has denied a test that has ended, if that may have decided its result.
func (p *progress) noteLack(a *activeTest, end wire.TestProgress, began bool) {
	switch {
	case end.State == wire.Passed:
		p.Lacks = suite.WithLack(p.Lacks, suite.TestLack{Test: a.Test, HasPassed: true, Remarks: p.remarksBefore(a)})
	case end.State == wire.Failed && !a.partFailed:
		p.Lacks = suite.WithLack(p.Lacks, suite.TestLack{Test: a.Test, Remarks: p.remarksBefore(a)})
	case end.State == wire.Skipped && began:
		// The set-up may serve metrics on a port that is busy on the developer's machine, which is no reason to doubt every skip.
		isBusyForOthers := func(r wire.Remark) bool { return r.Kind == wire.BusyPort && !slices.Contains(a.ownRemarks, r) }
		remarks := slices.DeleteFunc(p.remarksBefore(a), isBusyForOthers)
		lack := suite.WithLack(nil, suite.TestLack{Test: a.Test, IsSkipped: true, Remarks: remarks})
		if lack != nil && !skipsAnyway(end.Skip) {
			p.Lacks = append(p.Lacks, lack...)
		}
	}
}

// countListed takes a spec or a set-up node that has not run, although one of its reporting nodes may have begun.
func (p *progress) countListed(test wire.Test, began bool) {
	if test.Kind != wire.Spec {
		return
	}
	p.Counts.Listed++
	p.Counts.SelectedSpecs++
	if began {
		p.Begun = slices.DeleteFunc(p.Begun, func(other wire.Test) bool { return other == test })
	}
}

// remarksBefore returns the remarks on which the result of a test may depend: its own, and those of the set-up before it. What
// another test could not reach is no reason to skip or to fail.
func (p *progress) remarksBefore(a *activeTest) []wire.Remark {
	remarks := slices.Concat(p.setUpRemarks, a.ownRemarks)
	for _, outer := range p.active {
		if outer.contains(a.Test) {
			remarks = append(remarks, outer.ownRemarks...)
		}
	}
	return p.withTypeChecks(a.Test, remarks)
}

// isInnermost reports whether a test runs, and none of its parts does.
func (p *progress) isInnermost(a *activeTest) bool {
	return !a.paused && !slices.ContainsFunc(p.active, func(inner *activeTest) bool { return !inner.paused && a.contains(inner.Test) })
}

func (p *progress) remark(r wire.Remark) {
	p.Remarks = withRemark(p.Remarks, r)
	isInSetUp := len(p.active) == 0
	for _, a := range p.active {
		if !a.paused {
			a.Remarks = withRemark(a.Remarks, r)
		}
		if p.isInnermost(a) {
			a.ownRemarks = withRemark(a.ownRemarks, r)
		}
		isInSetUp = isInSetUp || a.Kind == wire.SuiteNode
	}
	if isInSetUp {
		p.setUpRemarks = withRemark(p.setUpRemarks, r)
	}
}

// withdraw takes back some remarks for the tests that have not ended.
func (p *progress) withdraw(remarks []wire.Remark) {
	without := func(all []wire.Remark) []wire.Remark {
		return slices.DeleteFunc(slices.Clone(all), func(r wire.Remark) bool { return slices.Contains(remarks, r) })
	}
	p.setUpRemarks = without(p.setUpRemarks)
	for _, a := range p.active {
		a.Remarks = without(a.Remarks)
		a.ownRemarks = without(a.ownRemarks)
	}
}

func withRemark(all []wire.Remark, r wire.Remark) []wire.Remark {
	if subjects := suite.Subjects(all, r.Kind); len(subjects) >= suite.MaxRemarks || slices.Contains(subjects, r.Subject) {
		return all
	}
	return append(all, r)
}

// loop keeps the first key that loops at each line.
func (p *progress) loop(l wire.HotKey) {
	if !slices.ContainsFunc(p.Loops, func(known wire.HotKey) bool { return known.Queue == l.Queue && known.Place == l.Place }) {
		p.Loops = append(p.Loops, l)
	}
}

// recovered keeps the first panic at each line. It ignores the goroutines of tests, because Ginkgo fails a spec with a panic.
func (p *progress) recovered(value string, callers []string, module suite.Module) {
	if onTestGoroutine(callers) {
		return
	}
	found := suite.RecoveredPanic{Value: value, Stack: stackOf(callers, module), At: p.Elapsed}
	if len(callers) > 0 {
		found.Place, _, _ = strings.Cut(callers[0], " ")
	}
	if !slices.ContainsFunc(p.Panics, func(known suite.RecoveredPanic) bool { return known.Place == found.Place }) {
		p.Panics = append(p.Panics, found)
	}
}

// stackOf parses protocol.Arrival.Callers.
func stackOf(callers []string, module suite.Module) (stack []wire.StackLine) {
	for _, f := range callstack.ParseAll(callers) {
		stack = append(stack, wire.StackLine{File: module.Relative(f.File), Line: f.Line, Function: f.Function})
	}
	return stack
}

func onTestGoroutine(callers []string) bool {
	return len(callers) > 0 && strings.Contains(callers[len(callers)-1], "_test.go:")
}

// result returns the result of a binary that has ended by itself.
func (p *progress) result() *suite.SuiteResult {
	r := p.SuiteResult
	r.Lacks = slices.Clone(r.Lacks)
	for _, a := range p.active {
		if p.isInnermost(a) {
			r.Unfinished = append(r.Unfinished, a.Test)
			r.UnfinishedRemarks = append(r.UnfinishedRemarks, a.Remarks...)
			r.Lacks = suite.WithLack(r.Lacks, suite.TestLack{Test: a.Test, Remarks: p.remarksBefore(a)})
		}
	}
	r.Lacks = suite.WithLack(r.Lacks, suite.TestLack{Remarks: p.withTypeChecks(wire.Test{}, p.setUpRemarks)})
	switch {
	case p.end == nil:
		r.Ending = suite.Crashed
	case p.end.TimedOut:
		r.Ending, r.Places = suite.TimedOut, p.end.Places
		r.Hangs = p.end.Hangs
	case len(p.active) > 0:
		r.Ending, r.Places = suite.Exited, p.end.Places
	default:
		r.EndedByFramework = p.end.ByFramework
	}
	return &r
}
