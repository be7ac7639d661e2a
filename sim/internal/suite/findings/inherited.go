package findings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
)

// NoteInherited enters one note for each assertion at which the base of a change fails too, with the mildest schedule that the
// search has seen. An assertion that a race of the report explains has its finding instead.
func (l *SuiteCollector) NoteInherited(found *races.SuiteReport, base string) {
	var sites []string
	mildest := map[string]races.RoundFailure{}
	for _, f := range found.Inherited {
		site := races.SiteOf(f.Test, f.Failure)
		known, isListed := mildest[site]
		if !isListed {
			sites = append(sites, site)
		}
		if !isListed || isMilder(f, known) {
			mildest[site] = f
		}
	}
	for _, site := range sites {
		f := mildest[site]
		isOldFinding := func(race *races.Race) bool {
			return l.origins[race.ID].IsOld() && races.SiteOf(race.Test, &race.Failure) == site
		}
		if slices.ContainsFunc(found.Races, isOldFinding) {
			continue
		}
		text := fmt.Sprintf(`"%s" fails%s on %s too; trigger: %s`, shortName(f.Test.Name), AtPlace(f.Failure.Place), base, triggerOf(f))
		l.report.Suite.Notes = append(l.report.Suite.Notes, finding.Note{Kind: NoteKnown, Text: text, FailsAt: site})
	}
}

// isMilder prefers a failure with few faults in its own test to one that has none, and so follows from another test.
func isMilder(a, b races.RoundFailure) bool {
	own := len(a.Faulted.Faults)
	other := len(b.Faulted.Faults)
	if own == 0 || other == 0 {
		return own > other
	}
	return own < other
}

// triggerOf names the first fault of a failure's test. Without an analysis, any of the faults may be the one that matters.
func triggerOf(f races.RoundFailure) string {
	var clauses []string
	for _, kind := range kinds.All {
		clauses = append(clauses, kind.Describe(f.Faulted, false)...)
	}
	switch more := len(f.Faulted.Faults) - 1; {
	case more < 0:
		return "an earlier test, or another seed"
	case clauses == nil:
		return "a fault at " + f.Faulted.Faults[0].Point
	case more == 0:
		return strings.Join(clauses, ", ")
	default:
		return clauses[0] + ", with " + render.Plural(more, "other fault")
	}
}

// withOneKnownNoteEach keeps the first note on each assertion that fails on the base too. Each shard writes its own.
func withOneKnownNoteEach(notes []finding.Note) []finding.Note {
	isListed := map[string]bool{}
	return slices.DeleteFunc(notes, func(n finding.Note) bool {
		isRepeat := n.Kind == NoteKnown && isListed[n.FailsAt]
		if n.Kind == NoteKnown {
			isListed[n.FailsAt] = true
		}
		return isRepeat
	})
}
