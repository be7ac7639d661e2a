package planning

import (
	"cmp"
	"slices"
)

// An aimedTrial is a candidate that the plan may include.
type aimedTrial struct {
	Test string
	// Cost is that of one run of the test, in any unit that all candidates share.
	Cost int
	// Aims are the orders that the trial is predicted to cause. A candidate without any is never planned.
	Aims []Aim
}

// cover chooses few and cheap candidates that have all aims between them. It returns a key for each candidate, which is 0 for
// one that the plan leaves out. The key comes from an aim, so it stays the same if an edit moves the trial to another test.
//
// The aims with the fewest candidates choose first, so a trial that is needed anyway strikes its other aims.
func cover(candidates []aimedTrial) []TrialKey {
	c := covering{candidates: candidates, holders: map[Aim][]int{}, isCovered: map[Aim]bool{}, load: map[string]int{}}
	c.open = make([]int, len(candidates))
	var aims []Aim
	for i, candidate := range candidates {
		for _, aim := range candidate.Aims {
			holders := c.holders[aim]
			if holders == nil {
				aims = append(aims, aim)
			} else if holders[len(holders)-1] == i {
				continue
			}
			c.holders[aim] = append(holders, i)
			c.open[i]++
		}
	}
	slices.SortStableFunc(aims, func(a, b Aim) int { return len(c.holders[a]) - len(c.holders[b]) })
	keys := make([]TrialKey, len(candidates))
	for _, aim := range aims {
		if c.isCovered[aim] {
			continue
		}
		best := slices.MinFunc(c.holders[aim], func(a, b int) int { return cmp.Compare(c.price(a), c.price(b)) })
		keys[best] = aim.key
		c.choose(best)
	}
	return keys
}

// A covering is the state of cover.
type covering struct {
	candidates []aimedTrial
	// holders lists the indexes of the candidates that have each aim.
	holders   map[Aim][]int
	isCovered map[Aim]bool
	// open counts the aims of each candidate that are not covered, and load the chosen candidates of each test.
	open []int
	load map[string]int
}

// price is what each open aim of a candidate costs. A test gets dearer with each trial, because a round gives it only a few:
// with all trials in the cheapest test, the plan would need the most rounds.
func (c *covering) price(i int) float64 {
	candidate := c.candidates[i]
	return float64(candidate.Cost) * float64(1+c.load[candidate.Test]) / float64(c.open[i])
}

func (c *covering) choose(i int) {
	c.load[c.candidates[i].Test]++
	for _, aim := range c.candidates[i].Aims {
		if c.isCovered[aim] {
			continue
		}
		c.isCovered[aim] = true
		for _, holder := range c.holders[aim] {
			c.open[holder]--
		}
	}
}
