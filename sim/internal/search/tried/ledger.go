package tried

import (
	"fmt"
	"maps"
	"slices"
)

// A TrialLedger holds the number of the search that has last run each trial, from 1.
type TrialLedger[K comparable] map[K]int

// Cohorts divides trials into those that have never been tried, and then by their last search, the oldest first.
func (l TrialLedger[K]) Cohorts(keys []K) (all []map[K]bool) {
	bySearch := map[int]map[K]bool{}
	for _, key := range keys {
		last := l[key]
		if bySearch[last] == nil {
			bySearch[last] = map[K]bool{}
		}
		bySearch[last][key] = true
	}
	for _, last := range slices.Sorted(maps.Keys(bySearch)) {
		all = append(all, bySearch[last])
	}
	return all
}

// Include adds the entries of another ledger.
func (l TrialLedger[K]) Include(other TrialLedger[K]) {
	for key, last := range other {
		l[key] = max(l[key], last)
	}
}

// MaxTrials bounds a ledger, because no search can tell which of its trials are gone for good.
const MaxTrials = 300_000

// Shorten drops the oldest entries that exceed the limit.
func (l TrialLedger[K]) Shorten() {
	if excess := len(l) - MaxTrials; excess > 0 {
		oldestFirst := slices.SortedFunc(maps.Keys(l), func(a, b K) int { return l[a] - l[b] })
		for _, key := range oldestFirst[:excess] {
			delete(l, key)
		}
	}
}

// Validate checks a stored ledger against its number of searches.
func (l TrialLedger[K]) Validate(searches int) error {
	for _, last := range l {
		if last < 1 || last > searches {
			return fmt.Errorf("expected faults of the searches 1 to %d, found one of search %d", searches, last)
		}
	}
	return nil
}
