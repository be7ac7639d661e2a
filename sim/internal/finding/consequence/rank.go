package consequence

import (
	"fmt"
	"slices"
)

// A HealingRank orders findings by their effect. A greater rank is worse.
type HealingRank int

// The ranks, from the mildest to the worst.
const (
	// Unranked means that the effect was not measured, as after an interrupt.
	Unranked HealingRank = iota
	// Wasteful means that the state is right, but the operator does needless work.
	Wasteful
	// Violates means that an invariant is broken at some moment of the run.
	Violates
	// UntilResync means that the state is wrong until a resync or a retry that comes too late.
	UntilResync
	// UntilRestart means that the state is wrong until the operator restarts.
	UntilRestart
	// Crashes means that the operator panics or exits.
	Crashes
	// NeverRecovers means that neither time nor a restart corrects the state.
	NeverRecovers
	// DataLoss means that the operator deletes an object that holds data.
	DataLoss
)

// rankNames are the ranks in JSON, and rankLabels those for people.
var (
	rankNames  = []string{"", "wasteful", "violates", "until-resync", "until-restart", "crashes", "never-recovers", "data-loss"}
	rankLabels = []string{"", "wasteful", "breaks an invariant", "until a resync", "until a restart", "crashes", "never recovers", "data loss"}
)

// String describes the rank in a few words. It is empty for Unranked.
func (r HealingRank) String() string { return rankLabels[r] }

// MarshalText implements encoding.TextMarshaler.
func (r HealingRank) MarshalText() ([]byte, error) { return []byte(rankNames[r]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *HealingRank) UnmarshalText(text []byte) error {
	i := slices.Index(rankNames, string(text))
	if i < 0 {
		return fmt.Errorf("rank: expected one of %q, found %q", rankNames[1:], text)
	}
	*r = HealingRank(i)
	return nil
}

// Rank returns the rank of a failure that heals in this way.
func (h Healing) Rank() HealingRank {
	return map[Way]HealingRank{ByItself: UntilResync, AtRestart: UntilRestart, Never: NeverRecovers}[h.Way]
}
