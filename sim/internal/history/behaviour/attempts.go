package behaviour

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// A SeededPair holds the runs of one case with one seed, on the base and on the working tree.
type SeededPair [2]*Observation

// The indexes of the sides.
const (
	base = iota
	head
)

// A difference must show in Attempts attempts, and a fragile one in AllAttempts.
const (
	Attempts    = 3
	AllAttempts = 5
)

// LatencyOf returns the latency of an attempt. A seed alone does not change who wins a race, but one more read does. So the
// attempts for fragile differences have a cache that is never behind the operator's own writes, and one that is far behind.
func LatencyOf(attempt uint64) engine.Latency {
	return [AllAttempts]engine.Latency{
		Attempts:     {Deliver: time.Millisecond, Answer: 5 * time.Millisecond},
		Attempts + 1: {Deliver: 10 * time.Millisecond, Jitter: 1},
	}[attempt%AllAttempts]
}

// Compare returns the differences that all attempts of a case show, with the values of the first. The result of a single attempt
// is only a suspicion, and is not redacted.
func Compare(attempts []SeededPair, waivers []oracle.Waiver) Delta {
	var first Delta
	seen := map[string]Delta{}
	for i, own := range namesOf(attempts) {
		found := newPair(attempts[i], own, waivers).differences()
		if i == 0 {
			first = found
		}
		for _, d := range found {
			seen[d.id] = append(seen[d.id], d)
		}
	}
	stable := first.Where(func(d *RevisionDifference) bool { return len(seen[d.id]) == len(attempts) && d.agreesWith(seen[d.id]) })
	if len(attempts) > 1 {
		stable.redact(attempts)
	}
	slices.SortStableFunc(stable, func(a, b *RevisionDifference) int {
		return slices.Index(aspects, a.Aspect) - slices.Index(aspects, b.Aspect)
	})
	return stable
}

// agreesWith reports whether the revision explains a difference that each attempt shows, and not the seed.
func (d *RevisionDifference) agreesWith(all Delta) bool {
	if d.amounts != nil {
		var values [2][]int64
		for _, one := range all {
			values[base], values[head] = append(values[base], one.amounts.of[base]), append(values[head], one.amounts.of[head])
		}
		return d.amounts.apart(values[base], values[head])
	}
	d.isExact = !slices.ContainsFunc(all, func(one *RevisionDifference) bool { return one.texts[head] != d.texts[head] })
	if !slices.ContainsFunc(all, func(one *RevisionDifference) bool { return one.texts != d.texts }) {
		// A small map is iterated in the same order for most seeds.
		d.Fragile = d.Fragile || d.texts[base] != "" && slices.Equal(sortedWords(d.texts[base]), sortedWords(d.texts[head]))
		return true
	}
	if d.Change != oracle.Changed {
		return true
	}
	d.Fragile = true
	return hasOwnWord(all, base) || hasOwnWord(all, head)
}

// hasOwnWord reports whether a side has some word in every attempt, and the other side in none. That finds a changed line in a
// file that also holds a generated password.
func hasOwnWord(all Delta, side int) bool {
	own := sets.New(sortedWords(all[0].texts[side])...)
	for _, d := range all {
		own = own.Intersection(sets.New(sortedWords(d.texts[side])...)).Delete(sortedWords(d.texts[1-side])...)
	}
	return len(own) > 0
}

func sortedWords(text string) []string {
	return slices.Sorted(strings.FieldsFuncSeq(text, separatesWords))
}

func separatesWords(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

// amounts are the counts or the durations of both sides.
type amounts struct {
	of [2]int64
	tolerance
}

// A tolerance says how far apart two amounts must be: by a gap, and by a factor.
type tolerance struct {
	gap    int64
	factor float64
}

// apart reports whether all values of one list exceed all of the other.
func (t tolerance) apart(a, b []int64) bool {
	exceeds := func(high, low int64) bool { return high-low >= t.gap && float64(high) >= t.factor*float64(low) }
	return exceeds(slices.Min(a), slices.Max(b)) || exceeds(slices.Min(b), slices.Max(a))
}

func (t tolerance) separates(a, b int64) bool { return t.apart([]int64{a}, []int64{b}) }
