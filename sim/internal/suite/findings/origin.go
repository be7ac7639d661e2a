package findings

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A RaceOrigin is what the base of a change says about a race.
type RaceOrigin struct {
	Kind RaceOriginKind
	// Evidence is a sentence that names the base.
	Evidence string
}

// A RaceOriginKind says whether a race fails the change.
type RaceOriginKind int

// The values of RaceOriginKind.
const (
	// Unjudged leaves the command without a verdict.
	Unjudged RaceOriginKind = iota
	// Introduced fails the command: the change adds the race, or a test that the race makes flaky.
	Introduced
	// Inherited passes, because the base's own test has the race.
	Inherited
	// Exposed passes: the base's code has the race, and the change's test fails for it only after an injected error.
	Exposed
)

// IsOld reports whether the race lets the change pass.
func (o RaceOrigin) IsOld() bool { return o.Kind == Inherited || o.Kind == Exposed }

// SetOrigins takes the origins of races by their IDs, before AddSearch. A race without one counts as in any other search.
func (l *SuiteCollector) SetOrigins(origins map[string]RaceOrigin) { l.origins = origins }

// Accepts reports whether a race is known without a base, because the baseline or its saved file accepts it.
func (l *SuiteCollector) Accepts(r *races.Race) bool {
	return slices.ContainsFunc(l.acceptedIDs(), func(id string) bool { return id == r.ID || slices.Contains(r.OtherIDs.Superseded, id) })
}

// NoteChange enters a sentence on what a change means for the search.
func (l *SuiteCollector) NoteChange(text string) { l.note(NoteBase, verdict.Passed, "%s", text) }

func (l *SuiteCollector) applyOrigin(f *finding.Finding, o RaceOrigin) {
	switch {
	case o.IsOld():
		f.Known = &finding.Known{ID: f.ID, Scenario: l.report.Scenario, Reason: o.Evidence, Budget: 1, Depth: 1}
	case o.Kind == Introduced:
		f.Notes = append(f.Notes, o.Evidence)
	default:
		f.Doubt = "a comparison with the base"
		f.Remedy = "name a base on which its test builds and passes"
		l.note(NoteNoVerdict, verdict.Unfinished, "%s may or may not be new: %s", f.ID, o.Evidence)
	}
	if o.Kind == Exposed { // the line of a known finding has only its title
		l.NoteChange(f.ID + ": " + o.Evidence)
	}
}
