package findings

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A RaceOrigin is what the base of a change says about a race.
type RaceOrigin struct {
	Kind finding.ChangeOrigin
	// Evidence is a sentence that names the base.
	Evidence string
	// Remedy says how the user gets a verdict if the origin is unknown.
	Remedy string
}

// IsOld reports whether the race lets the change pass.
func (o RaceOrigin) IsOld() bool { return o.Kind == finding.Inherited || o.Kind == finding.Exposed }

// SetOrigins takes the origins of races by their IDs, before AddSearch. A race without one counts as in any other search.
func (l *SuiteCollector) SetOrigins(origins map[string]RaceOrigin) { l.origins = origins }

// Accepts reports whether a race is known without a base, because the baseline, a commit's trailer or a saved file accepts it.
func (l *SuiteCollector) Accepts(r *races.Race) bool {
	identity := r.Identity().AsReported() // Conclude applies the baseline to the report
	accepts := func(k finding.Known) bool { return k.Covers(k.ID, l.report.Scenario) && identity.Matches(k.ID, k.Test) }
	return l.fileAccepting(r) != nil || slices.ContainsFunc(l.Judging.Baseline, accepts)
}

// fileAccepting returns the saved finding that accepts a race, or nil.
func (l *SuiteCollector) fileAccepting(r *races.Race) *racefile.RaceFile {
	for _, f := range l.kept {
		if f.Accepted != "" && r.Identity().Matches(f.Race.ID, f.Race.Test.Name) {
			return f
		}
	}
	return nil
}

// NoteChange enters a sentence on what a change means for the search.
func (l *SuiteCollector) NoteChange(text string) { l.note(NoteBase, verdict.Passed, "%s", text) }

func (l *SuiteCollector) applyOrigin(f *finding.Finding, o RaceOrigin) {
	switch {
	case o.IsOld():
		f.Known = &finding.Known{ID: f.ID, Scenario: l.report.Scenario, Reason: o.Evidence, Budget: 1, Depth: 1}
	case o.Kind == finding.Introduced:
		f.Notes = append(f.Notes, o.Evidence)
	default:
		f.Doubt = "a comparison with the base"
		f.Remedy = o.Remedy
		l.note(NoteNoVerdict, verdict.Unfinished, "%s may or may not be new: %s", f.ID, o.Evidence)
	}
	if o.Kind == finding.Exposed { // the line of a known finding has only its title
		l.NoteChange(f.ID + ": " + o.Evidence)
	}
}
