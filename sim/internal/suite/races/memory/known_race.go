package memory

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A KnownRace is a failure that a search has seen.
type KnownRace struct {
	// Race has only the lines of its failure. The next replay gives the rest again.
	Race races.Race
	// Basis digests Race and all that its analysis rests on. It is empty if that analysis is unfinished.
	Basis string
	// Sites holds each races.SiteOf at which the race has failed a test.
	Sites []string
	// Trials have failed because of the race. They are due again when its schedule passes.
	Trials []planning.TrialKey
	// Passes counts the replays that have passed since the last one that has failed.
	Passes int
}

// maxPasses is how many searches replay a race that seems to be fixed. The next search may be of another branch, or may have
// other flags, and must then still report the race.
const maxPasses = 10

// AfterPass returns the entry of a race whose schedule has passed, and whether that entry is worth keeping.
func (k KnownRace) AfterPass() (_ KnownRace, isKept bool) {
	k.Trials = nil
	k.Passes++
	return k, k.Passes < maxPasses
}

// KnownRaceOf returns the entry for a race. The texts that may quote the suite are masked.
func (m *SearchMemory) KnownRaceOf(r *races.Race, sites []string, trials []planning.TrialKey) KnownRace {
	race := *r
	race.Failure = wire.FailedAssertion{Place: r.Failure.Place, Stack: r.Failure.Stack, DataRace: r.Failure.DataRace}
	race.Evidence = masked(r.Evidence)
	race.Waits = masked(r.Waits)
	race.Sides = slices.Clone(r.Sides)
	for i, side := range race.Sides {
		race.Sides[i].Text = mask.Foreign(side.Text)
	}
	known := KnownRace{Race: race, Sites: sites, Trials: trials}
	if !r.IsUnfinished {
		known.Basis = m.basisOf(&race)
	}
	return known
}

func masked(texts []string) (all []string) {
	for _, text := range texts {
		all = append(all, mask.Foreign(text))
	}
	return all
}

// IsCurrent reports whether the analysis of a known race still holds if its schedule fails as before. An edit of any code in
// the binary may change the class, even if the same assertion fails.
func (m *SearchMemory) IsCurrent(known KnownRace) bool {
	return m.Code != "" && known.Basis == m.basisOf(&known.Race)
}

func (m *SearchMemory) basisOf(r *races.Race) string {
	digest := sha256.New()
	fmt.Fprintln(digest, m.Code)
	_ = json.NewEncoder(digest).Encode(r) // Save reports a race that cannot be encoded
	return fmt.Sprintf("%x", digest.Sum(nil))
}
