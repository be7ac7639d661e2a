package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// accountForMissing says what a finished search has lost with each missing capability.
func (s *suiteSearch) accountForMissing() {
	for _, c := range s.missing {
		text := capability.MissingSet{c}.Explain()
		if effect := effectsOfMissing[c]; effect != "" {
			text = effect + ", because " + text
		}
		s.Advice = append(s.Advice, races.ControllerAdvice{Kind: string(c), Text: text})
	}
}

// effectsOfMissing holds the effects on a search that Capability.Loss does not name.
var effectsOfMissing = map[capability.Capability]string{
	capability.QueueTracing: "the search could not fail the controllers' writes",
	capability.CacheReads:   "a finding may name another operation, and have another ID",
}
