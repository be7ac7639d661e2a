package races

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// fileDataRaces starts an analysis of each new data race of a round. The detector's report proves a race, so it needs
// no control run, and nothing excuses it.
func (s *search) fileDataRaces(t *loop.T, of round, r *suite.SuiteResult) {
	for _, detected := range r.DataRaces {
		test := testFor(r, detected)
		if g := s.options.Goal; g != nil && g.Matches(detected.Failure) {
			test = cmp.Or(r.Test(g.test()), test)
		}
		if test == nil {
			s.Broken = withFailed(s.Broken, Failed{Test: wire.Test{Kind: wire.SuiteNode, Name: "the suite's set-up"}, Failure: *detected.Failure})
			continue
		}
		site := siteOf(test.Test, detected.Failure)
		if known := s.explained[site]; known != nil {
			known.Runs++
			if test == detected.Test && test.Name != known.Test.Name && !slices.Contains(known.Also, test.Name) {
				known.Also = append(known.Also, test.Name)
			}
			continue
		}
		isPending := slices.ContainsFunc(s.interrupted, func(other *suspect) bool { return siteOf(other.test.Test, other.test.Failure) == site })
		if isPending || s.analysed[site] >= maxAnalyses {
			continue
		}
		found := suspectOfDataRace(of, r, test, detected)
		s.analysed[site]++
		s.interrupted = append(s.interrupted, found)
		t.Spawn(loop.NewSuspect, func(t *loop.T) { s.settleDataRace(t, found) })
	}
}

// suspectOfDataRace leaves the run as it is, because the test may have other failures too.
func suspectOfDataRace(of round, r *suite.SuiteResult, test *suite.TestRun, detected suite.DetectedRace) *suspect {
	failing := *test
	failWith(&failing, detected)
	run := *r
	run.Tests = slices.Clone(r.Tests)
	run.Tests[slices.Index(r.Tests, test)] = &failing
	found := newSuspect(of, &run, &failing, false)
	found.isUnprovoked = true // a race that the test has alone and without faults counts, whichever round has shown it
	return found
}

// settleDataRace shrinks the schedule of a data race, and adds the race to the report.
func (s *search) settleDataRace(t *loop.T, found *suspect) {
	s.urgent++
	defer func() { s.urgent-- }()
	if s.meetsGoal(found) {
		t.Reorder(loop.WantedSuspect)
	}
	lines := found.test.Failure.DataRace.Lines()
	seeker := *s
	seeker.runner = s.runner.Through(func(run CaseRunner) CaseRunner {
		return seekingDataRace(run, func(other *wire.DataRace) bool { return other.Lines() == lines })
	})
	a := newAnalysis(t, &seeker, found)
	repeats := a.shrink()
	if !repeats { // the shrinker rejects a schedule in which another test fails too
		repeats = a.adoptIfFails(found.schedule)
	}
	if !repeats && a.isCutShort {
		return
	}
	s.interrupted = slices.DeleteFunc(s.interrupted, func(other *suspect) bool { return other == found })
	if !repeats {
		s.Unrepeatable = withFailed(s.Unrepeatable, failedOf(found.test, ""))
		return
	}
	s.add(a, a.dataRace())
	if s.meetsGoal(found) {
		t.Stop()
	}
}

func (a *analysis) dataRace() *Race {
	versions := a.result.AllKubernetes()
	r := &Race{
		ID:           a.search.Suite.identifyDataRace(a.failing.Failure.DataRace),
		Class:        ControllerBug,
		Test:         a.failing.Test,
		Kubernetes:   versions[len(versions)-1].Version,
		First:        a.suspect.round,
		Runs:         1,
		IsUnfinished: a.isCutShort,
	}
	r.SetFailure(a.failing.Failure)
	for _, access := range r.Failure.DataRace.Accesses {
		if access.Line().InTestFile() {
			r.Class = TestRace
		}
	}
	return r
}

// SetFailure replaces the failure. The sides and the cause of a data race follow, since its accesses may come in either order.
func (r *Race) SetFailure(f *wire.FailedAssertion) {
	r.Failure = *f
	if f.DataRace == nil {
		return
	}
	r.Sides = []Contender{sideOfAccess("a goroutine", f.DataRace.Accesses[1]), sideOfAccess("another goroutine", f.DataRace.Accesses[0])}
	r.Cause = cmp.Or(f.Stack...)
}

func sideOfAccess(subject string, access wire.MemoryAccess) Contender {
	if len(access.Creation) > 0 {
		subject += fmt.Sprintf(" (started at %s)", access.Creation[0])
	}
	text := fmt.Sprintf("%s %ss", subject, access.Kind)
	switch site := access.Site; {
	case access.Line().File == "":
		text += " at a line that the race detector has lost"
	case len(access.Stack) == 0:
		text += fmt.Sprintf(" in %s at %s", site.Function, site)
	case site.File != "" && site.Function != access.Stack[0].Function:
		text += " through " + site.Function
	}
	return Contender{Text: text, Stack: access.Stack}
}

// identifyDataRace digests the text of both lines, in an order that does not depend on the run.
func (s *BuiltSuite) identifyDataRace(race *wire.DataRace) string {
	var texts []string
	for _, access := range race.Accesses {
		text := access.Site.File + " " + access.Site.Function // the lines of a library move with its version
		if len(access.Stack) > 0 {
			text = access.Stack[0].File + " " + s.textOf(access.Stack[0])
		}
		texts = append(texts, text)
	}
	slices.Sort(texts)
	return ids.OfMistake("suite data race", "", strings.Join(texts, "\n"))
}
