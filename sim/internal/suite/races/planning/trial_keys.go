package planning

import (
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// A TrialKey identifies a trial in all searches of a suite. The trials of each kind embed one.
type TrialKey uint64

// Key implements KeyedTrial.
func (k TrialKey) Key() TrialKey { return k }

func (k *TrialKey) setKey(key TrialKey) { *k = key }

// IsPlanned reports whether the plan has the trial. See Choose.
func (k TrialKey) IsPlanned() bool { return k != 0 }

// A KeyedTrial is a trial of any kind.
type KeyedTrial interface{ Key() TrialKey }

// KeyMaker returns the function that gives the trials of one test their keys, in the order of the plan. A name must have no
// line number and no time, so that the key survives edits of the code. Trials with equal names get different keys.
func KeyMaker(kind races.KindName, test string) func(name string) TrialKey {
	uses := map[string]int{}
	return func(name string) TrialKey {
		uses[name]++
		digest := fnv.New64a()
		fmt.Fprintf(digest, "%s %q %q %d", kind, test, name, uses[name])
		return TrialKey(digest.Sum64())
	}
}

// KeysOf returns the keys of some trials.
func KeysOf[T KeyedTrial](trials ...T) (keys []TrialKey) {
	for _, t := range trials {
		keys = append(keys, t.Key())
	}
	return keys
}

// Divide returns the trials that are due and the others, each in the order of the given lists.
func Divide[T KeyedTrial](isDue func(TrialKey) bool, lists ...[]T) (due, held []T) {
	for _, t := range slices.Concat(lists...) {
		if isDue(t.Key()) {
			due = append(due, t)
		} else {
			held = append(held, t)
		}
	}
	return due, held
}
