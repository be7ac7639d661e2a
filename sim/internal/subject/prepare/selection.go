package prepare

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/story/nearest"
)

// IsNarrowed reports whether the user has left out some kinds or scenarios. Such a search cannot tell that a finding is
// gone, or that a saved scenario is outdated.
func (s *Subject) IsNarrowed() bool { return len(s.Choice.Kinds) > 0 || len(s.Scenarios) > 0 }

// Selects reports whether a generated scenario, or one of a pack, is to be searched.
func (s *Subject) Selects(scenario string) bool {
	return len(s.Scenarios) == 0 || slices.Contains(s.Scenarios, scenario)
}

// CheckScenarios returns an error if the user has named a scenario that is neither generated nor one of a pack.
func (s *Subject) CheckScenarios(generated []string) error {
	all := slices.Clone(generated)
	for _, sc := range s.allPackScenarios() {
		all = append(all, sc.Name)
	}
	for _, name := range s.Scenarios {
		if !slices.Contains(all, name) {
			return fmt.Errorf("--scenario: %w", nearest.Unknown("unknown scenario", name, all))
		}
	}
	return nil
}
