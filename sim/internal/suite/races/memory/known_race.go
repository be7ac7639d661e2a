package memory

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A KnownRace is a failure that a search has seen.
type KnownRace struct {
	// Race lacks the message of its failure, which the next replay gives again.
	Race races.Race
	// Basis digests Race and all that its analysis rests on. It is empty if that analysis is unfinished.
	Basis string
	// Trials have failed because of the race. They are due again when its schedule passes.
	Trials []planning.TrialKey
}

// KnownRaceOf returns the entry for a race of a suite.
func (m *SearchMemory) KnownRaceOf(s *suite.BuiltSuite, r *races.Race, trials []planning.TrialKey) KnownRace {
	known := KnownRace{Race: *r, Trials: trials}
	known.Race.Failure.Message = ""
	if !r.IsUnfinished {
		known.Basis = m.basisOf(s, &known.Race)
	}
	return known
}

// IsCurrent reports whether the analysis of a known race still holds if its schedule fails as before. The ID and the lines
// of a race come from the files that it names, so an edit of any of those calls for a new analysis.
func (m *SearchMemory) IsCurrent(s *suite.BuiltSuite, known KnownRace) bool {
	return known.Basis == m.basisOf(s, &known.Race)
}

func (m *SearchMemory) basisOf(s *suite.BuiltSuite, r *races.Race) string {
	digest := sha256.New()
	fmt.Fprintln(digest, m.program, s.Fakes)
	_ = json.NewEncoder(digest).Encode(r) // Save reports a race that cannot be encoded
	for _, file := range filesOf(r) {
		text, _ := os.ReadFile(s.Module.Absolute(file)) // a file that is gone has another digest
		fmt.Fprintf(digest, "%x\n", sha256.Sum256(text))
	}
	return fmt.Sprintf("%x", digest.Sum(nil))
}

// filesOf returns the files of all lines that a race names.
func filesOf(r *races.Race) (files []string) {
	lines := slices.Concat([]wire.StackLine{r.Failure.Place, r.Cause}, r.Failure.Stack, r.AlsoAt)
	for _, side := range r.Sides {
		lines = append(lines, side.Stack...)
	}
	for _, line := range lines {
		files = append(files, line.File)
	}
	slices.Sort(files)
	return slices.Compact(files)
}
