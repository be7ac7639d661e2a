package diff

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// A lead is a case that reaches the change, and so deserves a search for findings. It has either a scenario or pack.
type lead struct {
	scenario *history.Scenario
	pack     *operator.ProfileScenario
	interest interest
	// fails reports that a named scenario fails a general check on the working tree.
	fails bool
	// passesOracles reports that a generated history has one right end on the working tree, which a search for faults can expect.
	passesOracles bool
}

func (l *lead) name() string {
	if l.pack != nil {
		return l.pack.Name
	}
	return l.scenario.Name
}

func (l *lead) isHistory() bool { return l.pack == nil && l.scenario.Generated }

// leadList holds the leads in the order in which they were found.
type leadList []*lead

// add adds a lead, which may be nil, unless it is unrelated or known.
func (all *leadList) add(l *lead) {
	if l != nil && l.interest > unrelated && all.named(l.name()) == nil {
		*all = append(*all, l)
	}
}

func (all *leadList) named(name string) *lead {
	if i := slices.IndexFunc(*all, func(l *lead) bool { return l.name() == name }); i >= 0 {
		return (*all)[i]
	}
	return nil
}

// maxHistories bounds the generated histories among the leads.
const maxHistories = 6

// addHistory returns the lead of a generated history, and adds it if it takes a new path. Its faults begin at its last action.
func (c *OperatorPair) addHistory(of *history.Scenario, found interest) *lead {
	sc, count := of.With(of.History), 0
	sc.History.Interval = 0 // the oracles need each action to wait for convergence
	for _, l := range c.leads {
		if !l.isHistory() {
			continue
		}
		if count++; l.scenario.Sample == sc.Sample && reflect.DeepEqual(l.scenario.History, sc.History) {
			return l
		}
	}
	l := &lead{scenario: sc, interest: found}
	if found < takesNewPath || count >= maxHistories {
		return l
	}
	script := sc.Script()
	sc.Name = c.Head.Histories.Names.New(sc.Prefix(), script)
	if n := len(script.Starts); n > 0 {
		sc.SearchFrom = script.Starts[n-1]
	}
	c.leads.add(l)
	return l
}

// interestOf returns the greatest interest among the leads of a sample.
func (all *leadList) interestOf(sample *discover.Sample) (most interest) {
	for _, l := range *all {
		if l.pack == nil && l.scenario.Sample == cmp.Or(sample.Base, sample) {
			most = max(most, l.interest)
		}
	}
	return most
}

func (all *leadList) byInterest(a, b *history.Scenario) int {
	return cmp.Compare(all.interestOf(a.Sample), all.interestOf(b.Sample))
}

// sorted returns the leads, the most interesting first.
func (all *leadList) sorted() []*lead {
	return slices.SortedStableFunc(slices.Values(*all), func(a, b *lead) int { return cmp.Compare(b.interest, a.interest) })
}

// best returns the most interesting leads, of which at most n get faults.
func (all *leadList) best(n int) []*lead {
	return slices.DeleteFunc(all.sorted(), func(l *lead) bool {
		switch {
		case l.pack != nil && l.pack.Unsearched:
			return false
		case l.pack == nil && l.scenario.Slow, l.isHistory() && !l.passesOracles:
			return true
		}
		n--
		return n < 0
	})
}
