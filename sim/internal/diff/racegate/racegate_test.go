package racegate

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// pairIn returns a pair whose revisions have some files.
func pairIn(t *testing.T, race *races.Race, base, head map[string]string) racePair {
	lines := newLineMap(suite.Module{Dir: testfiles.New(t, base)}, suite.Module{Dir: testfiles.New(t, head)})
	return racePair{race: seenRace{Race: race}, earlier: &earlierSuite{lines: lines}}
}

func TestOnlyTheSameRaceIsOld(t *testing.T) {
	raceAt := func(id, function string, cause, failure int) *races.Race {
		return &races.Race{
			ID: id, Cause: wire.StackLine{File: "c.go", Line: cause, Function: function},
			Failure: wire.FailedAssertion{Place: wire.StackLine{File: "c_test.go", Line: failure}},
		}
	}
	pair := pairIn(t, raceAt("new", "p.Reconcile", 3, 2),
		map[string]string{"c.go": "get(kept)\nget(original)\n", "c_test.go": "expect(ready)\nexpect(other)\n"},
		map[string]string{"c.go": "// moved\nget(kept)\nget(renamed)\n", "c_test.go": "// moved\n\texpect(ready)\nexpect(other)\n"})
	pair.race.sites = []faultSite{{codePlace: codePlace{action: "a late event"}}}
	for name, c := range map[string]struct {
		old                   *races.Race
		hasSameSchedule, want bool
	}{
		"the same ID":                         {raceAt("new", "p.Other", 1, 2), false, true},
		"an edited line":                      {raceAt("old", "p.Reconcile", 2, 1), false, true},
		"an edited line and assertion":        {raceAt("old", "p.Reconcile", 2, 2), true, true},
		"another assertion":                   {raceAt("old", "p.Reconcile", 2, 2), false, false},
		"another function":                    {raceAt("old", "p.Other", 2, 1), false, false},
		"another line, which the change kept": {raceAt("old", "p.Reconcile", 1, 1), true, false},
	} {
		if got := pair.isSame(oldRace{seenRace: seenRace{Race: c.old}, hasSameSchedule: c.hasSameSchedule}); got != c.want {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
	failing := func(point string) races.Schedule {
		return races.Schedule{Entries: []races.FaultedTest{{Name: "a", Faults: fault.Schedule{{Point: point, Effect: fault.Status(500)}}}}}
	}
	pair.race.Schedule = failing("controller: create Secret #3")
	for point, want := range map[string]bool{"controller: create Secret #1": true, "controller: delete Secret #3": false} {
		old := raceAt("old", "p.Reconcile", 2, 1)
		old.Schedule = failing(point)
		if got := pair.isSame(oldRace{seenRace: seenRace{Race: old}}); got != want {
			t.Errorf("an error of %s: expected %v, found %v", point, want, got)
		}
	}
}

func TestABaseThatCannotAnswerClearsNothingAndBlamesNothing(t *testing.T) {
	race := &races.Race{Schedule: races.Schedule{Entries: []races.FaultedTest{{Name: "earlier"}, {Name: "last"}}}}
	for name, r := range map[string]replay.Replayed{
		"stuck":       {Outcome: similar.Inconclusive},
		"broken":      {Outcome: similar.FailsAnyway, Failure: &wire.FailedAssertion{}},
		"no detector": {Outcome: similar.Absent, NeedsDetector: true},
	} {
		if s, isFinal := sightingOfReplay(r); !isFinal || s.presence != finding.PresenceUnknown {
			t.Errorf("%s: expected no answer, found %+v", name, s)
		}
	}
	if _, isFinal := sightingOfReplay(replay.Replayed{Outcome: similar.Absent, Race: race, Missing: replay.MissingTest{Name: "earlier"}}); isFinal {
		t.Error("expected a search of a test whose predecessor is new, found none")
	}
	pair := pairIn(t, race, nil, nil)
	pair.testInBase = "last"
	planned := map[races.KindName]races.TrialCount{races.OfRequests: {Planned: 1}}
	for name, report := range map[string]*races.SuiteReport{
		"no verdict": {NoVerdict: "stuck", Rounds: 1},
		"broken":     {Broken: []races.Failed{{Test: wire.Test{Name: "last"}}}, Rounds: 1},
		"unsettled":  {Unsettled: []races.Failed{{}}, Rounds: 1},
		"no round":   {Trials: planned},
	} {
		if s := sightingOfSearch(report, pair); s.presence != finding.PresenceUnknown {
			t.Errorf("%s: expected no answer, found %+v", name, s)
		}
	}
	if s := sightingOfSearch(&races.SuiteReport{Trials: planned, Rounds: 1}, pair); s.presence != finding.Absent {
		t.Errorf("expected a finished search to clear the base, found %+v", s)
	}
}

func TestASelectionKeepsTheUsersFilters(t *testing.T) {
	chosen := &selection{goTests: []string{"TestSpecs", "TestB/sub", "TestSpecs"}, specs: []string{"opens (twice)"}}
	for given, want := range map[string]suite.Args{
		"-ginkgo.skip=slow":  {`-ginkgo.focus=(opens \(twice\))$`, "-test.run=^(TestB|TestSpecs)$", "-ginkgo.skip=slow"},
		"-ginkgo.focus=open": {"-test.run=^(TestB|TestSpecs)$", "-ginkgo.focus=open"},
		"-test.run=B/sub":    {`-ginkgo.focus=(opens \(twice\))$`, "-test.run=B/sub"},
	} {
		if got := chosen.applyTo(&suite.BuiltSuite{Args: suite.Args{given}}).Args; !slices.Equal(got, want) {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}

func TestEqualLinesAndSupersededIDsDoNotMakeARaceOld(t *testing.T) {
	const text = "first()\n}).Should(Succeed())\nsecond()\n}).Should(Succeed())\n"
	files := map[string]string{"a_test.go": text, "b_test.go": text}
	raceAt := func(id, file string, line int) *races.Race {
		at := wire.StackLine{File: file, Line: line}
		return &races.Race{ID: id, Test: wire.Test{Name: "test"}, Cause: at, Failure: wire.FailedAssertion{Place: at}}
	}
	for name, c := range map[string]struct {
		race, old               *races.Race
		isSameAssertion, isSame bool
	}{
		"a unique line":      {raceAt("new", "a_test.go", 1), raceAt("old", "a_test.go", 1), true, true},
		"another file":       {raceAt("new", "a_test.go", 1), raceAt("old", "b_test.go", 1), false, false},
		"a repeated line":    {raceAt("new", "a_test.go", 2), raceAt("old", "a_test.go", 2), true, true},
		"an equal line":      {raceAt("new", "a_test.go", 2), raceAt("old", "a_test.go", 4), false, false},
		"a superseded ID":    {raceAt("new", "a_test.go", 1), raceAt("shared", "a_test.go", 3), false, false},
		"the alias of an ID": {raceAt("new", "a_test.go", 1), raceAt("alias", "a_test.go", 3), false, true},
	} {
		c.race.OtherIDs = races.OtherIDs{Alias: "alias", Superseded: []string{"shared"}}
		pair := pairIn(t, c.race, files, files)
		if got := pair.failsAlike(&c.old.Failure); got != c.isSameAssertion {
			t.Errorf("%s: expected %v for the assertion, found %v", name, c.isSameAssertion, got)
		}
		if got := pair.isSame(oldRace{seenRace: seenRace{Race: c.old}, hasSameSchedule: true}); got != c.isSame {
			t.Errorf("%s: expected %v for the race, found %v", name, c.isSame, got)
		}
	}
}

func TestAFlakeCountsEvenIfAnOldTestHasItsID(t *testing.T) {
	for _, c := range []struct {
		known, flake, want finding.ChangeOrigin
		shown, also        string
	}{
		{finding.Inherited, finding.Introduced, finding.Introduced, "changed", "old"},
		{finding.Exposed, finding.UnknownOrigin, finding.UnknownOrigin, "changed", "old"},
		{finding.Inherited, finding.Inherited, finding.Inherited, "old", "changed"},
		{finding.Introduced, finding.UnknownOrigin, finding.Introduced, "old", "changed"},
	} {
		j := &suiteJudge{
			gate:    &gate{},
			report:  &races.SuiteReport{Races: []*races.Race{{ID: "id", Test: wire.Test{Name: "old"}}}},
			origins: map[string]findings.RaceOrigin{"id": {Kind: c.known}},
		}
		j.takeRepeat(&races.Race{ID: "id", Test: wire.Test{Name: "changed"}}, findings.RaceOrigin{Kind: c.flake})
		race := j.report.Races[0]
		if got := j.origins["id"].Kind; got != c.want || race.Test.Name != c.shown || !slices.Equal(race.Also, []string{c.also}) {
			t.Errorf("%+v: found the origin %v for %s and %q", c, got, race.Test.Name, race.Also)
		}
	}
}

func TestWhenTheBaseSharesTheCompiledPackages(t *testing.T) {
	root := userfile.RealPath(testfiles.New(t, map[string]string{
		"base/op/vendor/lib/a.go": "package lib\n",
		"base/op/api/was.go":      "package api\nvar _, file, _, _ = runtime.Caller(0)\n",
		"op/plain/a_test.go":      "package plain\n",
		"op/locates/a_test.go":    "package locates\nvar _, file, _, _ = runtime.Caller(0)\n",
	}))
	in := func(names string) (paths []string) {
		for name := range strings.FieldsSeq(names) {
			paths = append(paths, filepath.Join(root, name))
		}
		return paths
	}
	if err := os.Symlink("plain", in("op/link")[0]); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ suite, reaching, others, want string }{
		"code":                    {"op/locates", "op/api/a.go", "op/removed/b.yaml", "op/api/a.go op/removed/b.yaml"},
		"data":                    {"op/plain", "op/api/crd.yaml", "", "op/api/crd.yaml"},
		"another module":          {"op/plain", "op/api/a.go", "tools/go.mod", "op/api/a.go"},
		"data beside a source":    {"op/locates", "op/api/crd.yaml", "", ""},
		"data beside an old one":  {"op/plain", "op/api/crd.yaml op/api/was.go", "", ""},
		"a program in testdata":   {"op/locates", "op/locates/testdata/a.go", "", ""},
		"a version":               {"op/plain", "op/api/a.go op/go.mod", "", ""},
		"a removed library":       {"op/plain", "op/api/a.go", "op/vendor/modules.txt", ""},
		"an edited library":       {"op/plain", "op/vendor/lib/a.go", "", ""},
		"code outside the module": {"op/plain", "shared/a.go", "", ""},
		"an ignored library":      {"op/vendor/ignored", "op/api/a.go", "", ""},
		"a link to a folder":      {"op/link", "op/api/a.go", "", ""},
	} {
		changed := &change{repository: &revision.Repository{Root: root}, base: &revision.Copy{Dir: in("base")[0]}, files: in(c.reaching + " " + c.others)}
		b := inPlaceBuild{change: changed, dir: in(c.suite)[0], module: in("op")[0], reaching: in(c.reaching), linked: in(c.suite + " op/api op/vendor/lib")}
		if got := b.filesToUndo(); !slices.Equal(got, in(c.want)) {
			t.Errorf("%s: expected %q, found %q", name, c.want, got)
		}
	}
}
