package setup

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// A SampleSelection is the part of a search that the user has asked for. Its zero value selects everything.
type SampleSelection struct {
	// Kinds and Scenarios, if not empty, are the names of the only kinds and scenarios to search.
	Kinds, Scenarios []string
}

// IsNarrow reports whether some kinds or scenarios are left out. Such a search cannot tell that a finding is gone, or that
// a saved scenario is outdated.
func (s SampleSelection) IsNarrow() bool { return len(s.Kinds) > 0 || len(s.Scenarios) > 0 }

// Has reports whether a generated scenario, or one of a pack, is to be searched.
func (s SampleSelection) Has(scenario string) bool {
	return len(s.Scenarios) == 0 || slices.Contains(s.Scenarios, scenario)
}

// CheckSelection returns an error if the user has named a scenario that is neither generated nor one of a pack.
func CheckSelection(s *OperatorUnderTest, generated []string) error {
	all := slices.Clone(generated)
	for _, sc := range scenariosOfPack(s) {
		all = append(all, sc.Name)
	}
	for _, name := range s.Selected.Scenarios {
		if !slices.Contains(all, name) {
			return fmt.Errorf("--scenario: %w", nearest.Unknown("unknown scenario", name, all))
		}
	}
	return nil
}
