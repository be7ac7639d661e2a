package finding

import (
	"maps"
	"slices"
)

// SuiteDetails are what only the report of a suite has. The schedules of such a report are rounds, each of which runs
// all selected tests.
type SuiteDetails struct {
	// Command repeats the search, or continues it unless Report.IsRepeatable. It is empty if there was no search.
	Command string `json:"command,omitempty"`
	// Kubernetes holds the versions on which the search and the replays have run.
	Kubernetes []ServerVersion `json:"kubernetes,omitempty"`
	// Tests counts the tests that have run under faults, and Stuck the rounds that had no verdict.
	Tests int `json:"tests"`
	Stuck int `json:"stuck"`
	// Trials counts the schedules that cover each place of each test once, and Tried those of them that have run.
	Trials int `json:"trials"`
	Tried  int `json:"tried"`
	// StallTrials and StallsTried count the same for the stalls of goroutines.
	StallTrials int `json:"stallTrials,omitempty"`
	StallsTried int `json:"stallsTried,omitempty"`
	// ClockTrials and ClocksTried count the same for the faults of the clock.
	ClockTrials int `json:"clockTrials,omitempty"`
	ClocksTried int `json:"clocksTried,omitempty"`
	// Searches is 0 unless the search has a memory. It then counts this search and those that it continues, and Covered counts
	// the trials of all kinds that any of them has run. Current counts those that have had the present test binary.
	Searches int `json:"searches,omitempty"`
	Covered  int `json:"covered,omitempty"`
	Current  int `json:"current,omitempty"`
	// Probes counts the probes that cover each reading line once, and ProbesTried those of them that have run. FurtherProbes
	// counts the other probes that have run.
	Probes        int `json:"probes,omitempty"`
	ProbesTried   int `json:"probesTried,omitempty"`
	FurtherProbes int `json:"furtherProbes,omitempty"`
	// NotProbed holds the test of each run that has not tested its probe, by the reason.
	NotProbed map[string][]string `json:"notProbed,omitempty"`
	// RoundsLeft estimates how many more rounds the untried trials need, in all shards together.
	RoundsLeft int `json:"roundsLeft,omitempty"`
	// Seconds is the wall time of the search, or of its slowest shard. It is set only if rounds are left, and if a time limit
	// or a signal has ended the search.
	Seconds float64 `json:"seconds,omitempty"`
	// Unvaried counts the passing tests that the search has skipped, because it has nothing to vary in them.
	Unvaried int    `json:"unvaried,omitempty"`
	Notes    []Note `json:"notes,omitempty"`
}

// hasMemory reports whether a search of a suite has had only a time limit, and so a memory.
func (r *Report) hasMemory() bool { return r.Suite != nil && r.Suite.Searches > 0 }

// IsRepeatable reports whether a search with the report's budget makes the same runs. That is not so if the search has
// continued another, or if its shards have divided the trials instead of the rounds.
func (r *Report) IsRepeatable() bool { return !r.hasMemory() || r.Suite.Searches == 1 && r.Of == 1 }

// A Note is a result of a suite that is not a finding.
type Note struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
	// ID, if set, lets vmreplay test --replay repeat advice, or analyse an unsettled failure.
	ID string `json:"id,omitempty"`
	// FailsAt is the file and line at which a test fails, if the note is about a failure.
	FailsAt string `json:"failsAt,omitempty"`
	// ExitCode is what the note gives if nothing else fails.
	ExitCode int `json:"exitCode,omitempty"`
}

// A ServerVersion is a version of Kubernetes on which a suite has run.
type ServerVersion struct {
	// Version is a minor version such as "1.34". Text also says where that version comes from.
	Version string `json:"version"`
	Text    string `json:"text"`
}

// WithVersions appends the versions that a list lacks.
func WithVersions(all []ServerVersion, more ...ServerVersion) []ServerVersion {
	for _, v := range more {
		if !slices.ContainsFunc(all, func(known ServerVersion) bool { return known.Version == v.Version }) {
			all = append(all, v)
		}
	}
	return all
}

// with returns the sum of two shards. Both may be nil.
func (s *SuiteDetails) with(o *SuiteDetails) *SuiteDetails {
	if s == nil || o == nil {
		return s
	}
	sum := &SuiteDetails{Command: s.Command, Tests: max(s.Tests, o.Tests), Stuck: s.Stuck + o.Stuck, Trials: max(s.Trials, o.Trials), Tried: s.Tried + o.Tried}
	sum.StallTrials = max(s.StallTrials, o.StallTrials)
	sum.StallsTried = s.StallsTried + o.StallsTried
	sum.ClockTrials = max(s.ClockTrials, o.ClockTrials)
	sum.ClocksTried = s.ClocksTried + o.ClocksTried
	sum.Searches = max(s.Searches, o.Searches)
	sum.Covered = s.Covered + o.Covered
	sum.Current = s.Current + o.Current
	sum.Probes = max(s.Probes, o.Probes)
	sum.ProbesTried = s.ProbesTried + o.ProbesTried
	sum.FurtherProbes = s.FurtherProbes + o.FurtherProbes
	sum.NotProbed = mergedLists(s.NotProbed, o.NotProbed)
	sum.RoundsLeft = max(s.RoundsLeft, o.RoundsLeft)
	sum.Seconds = max(s.Seconds, o.Seconds)
	sum.Unvaried = max(s.Unvaried, o.Unvaried)
	sum.Kubernetes = WithVersions(nil, slices.Concat(s.Kubernetes, o.Kubernetes)...)
	for _, n := range slices.Concat(s.Notes, o.Notes) {
		if !slices.Contains(sum.Notes, n) {
			sum.Notes = append(sum.Notes, n)
		}
	}
	return sum
}

// mergedLists joins the lists of two maps by their keys. It returns nil if both maps are empty.
func mergedLists(a, b map[string][]string) map[string][]string {
	if len(b) == 0 {
		return a
	}
	merged := maps.Clone(b)
	for key, list := range a {
		merged[key] = slices.Concat(list, b[key])
	}
	return merged
}
