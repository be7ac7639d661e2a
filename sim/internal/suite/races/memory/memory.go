// Package memory keeps what the searches of a suite have tried, so that the next search with a time limit continues there.
//
// A memory only orders the work. A trial counts as tried once its test has passed, or once its failure is a finding or has
// an excuse. A known race is reported only after its schedule has failed again. So a lost memory costs time, and a wrong one
// delays a trial by at most one pass through the plan.
package memory

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/tried"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// A SearchMemory is what earlier searches have learned about one suite.
type SearchMemory struct {
	// Searches counts those searches, and Rounds their rounds. Of searches that have run side by side, only one counts.
	Searches, Rounds int
	// Tried holds the number of the search that has last run each trial, from 1.
	Tried tried.TrialLedger[planning.TrialKey]
	// Races holds the failures that those searches have seen, the latest first.
	Races []KnownRace
	// Code digests the program of the latest search and its values of Variables, which the suite has read in that search.
	// SearchesBeforeCode counts the searches that may have had other code or other values.
	Code               string
	Variables          []string `json:",omitempty"`
	SearchesBeforeCode int

	present searchedCode
}

// New returns the memory of a suite that no search has seen. version is that of vmreplay.
func New(s *suite.BuiltSuite, version string) *SearchMemory {
	present := codeOf(s, version)
	return &SearchMemory{Tried: tried.TrialLedger[planning.TrialKey]{}, Code: present.digest(nil), present: present}
}

// NoteVariables takes the variables of the environment that the suite reads without faults. A variable such as a feature gate
// selects other code, whereas most others differ between any two jobs of a CI system, and must not count.
func (m *SearchMemory) NoteVariables(names []string) {
	m.Variables = slices.Compact(slices.Sorted(slices.Values(slices.DeleteFunc(slices.Concat(m.Variables, names), isOfMachine))))
	m.Code = m.present.digest(m.Variables)
}

// A Cohort holds the trials that one search has run last, or those that none has run.
type Cohort map[planning.TrialKey]bool

// Has reports whether a trial is in the cohort.
func (c Cohort) Has(key planning.TrialKey) bool { return c[key] }

// Cohorts divides trials into those that have never been tried, and then by their last search, the oldest first.
func (m *SearchMemory) Cohorts(keys []planning.TrialKey) (all []Cohort) {
	for _, cohort := range m.Tried.Cohorts(keys) {
		all = append(all, cohort)
	}
	return all
}

// MarkTried records that the latest search has run some trials.
func (m *SearchMemory) MarkTried(keys []planning.TrialKey) {
	for _, key := range keys {
		m.Tried[key] = m.Searches
	}
}

// Forget makes some trials untried.
func (m *SearchMemory) Forget(keys []planning.TrialKey) {
	for _, key := range keys {
		delete(m.Tried, key)
	}
}

// HasTriedWithCode reports whether a search of the present code has run a trial.
func (m *SearchMemory) HasTriedWithCode(key planning.TrialKey) bool {
	return m.Tried[key] > m.SearchesBeforeCode
}

// CountTried returns how many of some trials any search has run, and how many of those have had the present code.
func (m *SearchMemory) CountTried(keys []planning.TrialKey) (ever, withCode int) {
	for _, key := range keys {
		if m.Tried[key] > 0 {
			ever++
		}
		if m.HasTriedWithCode(key) {
			withCode++
		}
	}
	return ever, withCode
}

// include adds what another search has learned.
func (m *SearchMemory) include(other *SearchMemory) {
	m.Searches = max(m.Searches, other.Searches)
	m.Rounds = max(m.Rounds, other.Rounds)
	m.SearchesBeforeCode = max(m.SearchesBeforeCode, other.SearchesBeforeCode)
	if other.Code != m.present.digest(other.Variables) || m.Code == "" {
		m.SearchesBeforeCode = max(m.SearchesBeforeCode, other.Searches)
	} else {
		m.NoteVariables(other.Variables)
	}
	m.Tried.Include(other.Tried)
	for _, known := range other.Races {
		i := slices.IndexFunc(m.Races, func(own KnownRace) bool { return own.Race.ID == known.Race.ID })
		if i < 0 {
			m.Races = append(m.Races, known)
			continue
		}
		m.Races[i].Trials = slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.Races[i].Trials, known.Trials))))
	}
}

// A search with a filter cannot tell which tests are gone, so a memory keeps their entries until it exceeds its limits.
const maxRaces = 200

// shorten drops the oldest entries that exceed the limits.
func (m *SearchMemory) shorten() {
	if len(m.Races) > maxRaces {
		for _, dropped := range m.Races[maxRaces:] {
			m.Forget(dropped.Trials)
		}
		m.Races = m.Races[:maxRaces]
	}
	m.Tried.Shorten()
}
