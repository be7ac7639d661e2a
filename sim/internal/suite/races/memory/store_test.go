package memory

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/tried"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// newSuite returns a suite in a new checkout of one module.
func newSuite(t *testing.T) *suite.BuiltSuite {
	dir := testfiles.New(t, map[string]string{"go.mod": "module operator.example\n"})
	return &suite.BuiltSuite{Dir: filepath.Join(dir, "controller"), Module: suite.Module{Dir: dir}}
}

// try stands for a search that runs one trial.
func try(t *testing.T, st *Store, key planning.TrialKey) {
	st.Memory.Searches++
	st.Memory.MarkTried([]planning.TrialKey{key})
	if err := st.Save(); err != nil {
		t.Error(err)
	}
}

func TestSearchesAtOnceLoseNothing(t *testing.T) {
	root, s := t.TempDir(), newSuite(t)
	const searchers, searches = 4, 20
	var all sync.WaitGroup
	for searcher := range searchers {
		all.Go(func() {
			for search := range searches {
				try(t, Open(root, s, ""), planning.TrialKey(searcher*searches+search))
			}
		})
	}
	all.Wait()
	st := Open(root, s, "")
	racestest.ExpectEqual(t, "trials", len(st.Memory.Tried), searchers*searches)
	try(t, st, 0)
	files, _ := os.ReadDir(st.folder.Dir)
	racestest.ExpectEqual(t, "files after a search alone", len(files), 1)
}

func TestTheFoldersOfTwoMachinesAreJoinedByCopying(t *testing.T) {
	one, other := t.TempDir(), t.TempDir()
	try(t, Open(one, newSuite(t), ""), 1)
	try(t, Open(other, newSuite(t), ""), 2)
	if err := os.CopyFS(one, os.DirFS(other)); err != nil {
		t.Fatal(err)
	}
	s := newSuite(t)
	racestest.ExpectEqual(t, "cohorts", Open(one, s, "").Memory.Cohorts([]planning.TrialKey{1, 2, 3}), []Cohort{{3: true}, {1: true, 2: true}})
	s.BuildFlags = []string{"-race"}
	racestest.ExpectEqual(t, "trials with the race detector", len(Open(one, s, "").Memory.Tried), 0)
}

func TestADamagedOrForeignFileIsDiscardedOnce(t *testing.T) {
	const head = `{"Format": "` + format + `", "Suite": "operator.example ./controller", `
	for text, want := range map[string]string{
		"":                                       "unexpected end",
		head + `"Tried": {"7": `:                 "unexpected end",
		"null":                                   `expected the format`,
		`{"Format": "vmreplay search memory 9"}`: `found "vmreplay search memory 9"`,
		strings.Replace(head, "./controller", "./other", 1) + `"Rounds": 1}`: `found "operator.example ./other"`,
		head + `"Rounds": -1}`:                     "-1 schedules",
		head + `"Searches": 1, "Tried": {"7": 5}}`: "found one of search 5",
		head + `"Races": [{}]}`:                    "expected a test",
	} {
		root, s := t.TempDir(), newSuite(t)
		intact := Open(root, s, "")
		try(t, intact, 1)
		testfiles.Write(t, filepath.Join(intact.folder.Dir, "bad.json"), text)
		st := Open(root, s, "")
		if len(st.Discarded) != 1 || !strings.Contains(st.Discarded[0].Error(), want) {
			t.Errorf("%q: expected an error with %q, found %v", text, want, st.Discarded)
		}
		try(t, st, 2)
		again := Open(root, s, "")
		racestest.ExpectEqual(t, "errors of the next search", len(again.Discarded), 0)
		racestest.ExpectEqual(t, "trials", again.Memory.Tried, tried.TrialLedger[planning.TrialKey]{1: 1, 2: 2})
	}
}

func TestAKnownRaceKeepsEveryKindOfFaultAndNoCredential(t *testing.T) {
	root, s := t.TempDir(), newSuite(t)
	s.Binary = filepath.Join(s.Module.Dir, "go.mod")
	const write, credential = "controller: update Pod #1", "password=correct-horse-battery"
	race := &races.Race{ID: "12345678", Evidence: []string{credential}, Sides: []races.RaceSide{{Text: credential}}}
	race.Failure = wire.FailedAssertion{Message: credential}
	race.Schedule.Entries = []races.FaultedTest{{Name: "TestA"}, {Name: "spec", Faults: fault.Schedule{
		{Point: write, Delay: time.Second, Effect: fault.Status(500)},
		{Point: "controller: update Pod #2", Effect: fault.LateReply(time.Second)},
		{Point: "controller: update Pod #3", Effect: fault.Lost(true)},
		{Point: "controller: update Pod #4", Effect: fault.ConcurrentWrite(true)},
		{Point: "controller: deliver Pod ADDED #1", Effect: fault.Gone},
		{Point: wire.SyncPoint{Name: "start in init" + wire.InSetUp, N: 1}.String(), Delay: time.Millisecond},
		suite.FaultOfClock(wire.ClockFault{ClockPoint: wire.ClockPoint{Event: wire.SecondEnds, Reading: wire.TestStart}, Length: 1500 * time.Microsecond}),
		suite.DigitBefore(write),
	}}}
	st := Open(root, s, "")
	st.Memory.Races = []KnownRace{st.Memory.KnownRaceOf(race, nil, nil)}
	try(t, st, 1)
	again := Open(root, s, "")
	if again.Discarded != nil {
		t.Fatal(again.Discarded)
	}
	known := again.Memory.Races[0]
	racestest.ExpectEqual(t, "schedule", known.Race.Schedule, race.Schedule)
	racestest.ExpectEqual(t, "it is current", again.Memory.IsCurrent(known), true)
	racestest.ExpectEqual(t, "it is current for another vmreplay", Open(root, s, "later").Memory.IsCurrent(known), false)
	files, _ := filepath.Glob(filepath.Join(st.folder.Dir, "*.json"))
	text, _ := os.ReadFile(files[0])
	racestest.ExpectEqual(t, "the file has the credential", strings.Contains(string(text), "correct-horse"), false)
}

func TestOnlyAVariableThatTheSuiteReadsCountsAsCode(t *testing.T) {
	root, s := t.TempDir(), newSuite(t)
	s.Binary = filepath.Join(s.Module.Dir, "go.mod")
	search := func(environment ...string) (withCode int) {
		s.Env = environment
		st := Open(root, s, "")
		st.Memory.NoteVariables([]string{"GATE", "TMPDIR"})
		_, withCode = st.Memory.CountTried([]planning.TrialKey{1})
		try(t, st, 1)
		return withCode
	}
	search("JOB=1", "TMPDIR=/a")
	racestest.ExpectEqual(t, "trials that count in another job", search("JOB=2", "TMPDIR=/b"), 1)
	racestest.ExpectEqual(t, "trials that count once a variable is set", search("GATE=on"), 0)
	racestest.ExpectEqual(t, "trials that count with the same value", search("GATE=on"), 1)
	racestest.ExpectEqual(t, "trials that count with another value", search("GATE=off"), 0)
}

func TestAFullMemoryDropsItsOldestEntries(t *testing.T) {
	m := New(newSuite(t), "")
	for key := range tried.MaxTrials + 1 {
		m.Tried[planning.TrialKey(key)] = 2
	}
	m.Tried[5] = 1
	m.shorten()
	racestest.ExpectEqual(t, "trials, and the oldest", [2]int{len(m.Tried), m.Tried[5]}, [2]int{tried.MaxTrials, 0})
}
