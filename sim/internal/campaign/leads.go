package campaign

import (
	"context"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// Leads searches the most promising histories for faults. A lead is a history that passes without faults, and that
// reaches code which no earlier history has reached.
type Leads struct {
	Scope     *stop.Scope
	Histories *Histories
	Learner   *Learner
	Searcher  *Searcher
}

// Search searches leads until each sample has had limit of them, or the round's share. The samples take turns.
func (ls *Leads) Search(limit int) error {
	limit = min(limit, ls.Histories.Limit/historiesPerLead)
	for turn := range limit {
		for _, k := range ls.Histories.Samples {
			if k.leads > turn || ls.Scope.Interrupted() {
				continue
			}
			k.leads++
			if k.leavesLead() {
				continue
			}
			if err := ls.searchNext(k, k.Subject.Leads.NextLead); err != nil {
				return err
			}
		}
	}
	return ls.searchGuesses(limit)
}

// searchNext searches the history that next returns, if any.
func (ls *Leads) searchNext(k *SampleHistories, next func(context.Context) (workload.History, time.Duration, bool, error)) error {
	h, from, ok, err := next(ls.Scope.Context())
	if !ok {
		return err
	}
	sc := k.scenario(h)
	sc.SearchFrom = from
	if ok, err := ls.Learner.Learn(sc); !ok || err != nil {
		return err
	}
	if ls.Learner.outOfFocus[sc] {
		return ls.searchNext(k, next)
	}
	if d := ls.Searcher.Division; d != nil {
		d.leads[sc.Name] = true
	}
	RelaxAfterDeletedReference(sc)
	for _, kind := range k.Subject.Leads.Wrong() {
		sc.Checks.FinalState = oracle.WithoutWaived(sc.Checks.FinalState, []oracle.Waiver{{Kind: kind}})
	}
	return ls.Searcher.Search(ls.Searcher.Quick(), sc)
}

// RelaxAfterDeletedReference drops the final state of a scenario if that depends on timing.
func RelaxAfterDeletedReference(sc *workload.Scenario) {
	if endDependsOnTiming(sc.History) {
		sc.Checks.FinalState = nil
	}
}

// CommonHistories is how many histories of a kind every shard runs: those of the first round. They reach most of
// the code, and only they may add CRDs, on which the keys of all later runs depend.
const CommonHistories = historiesPerSchedule * QuickBudget

// endDependsOnTiming reports whether a history deletes a referenced object for good. The operator may rightly
// stop there, so the final state depends on how far it had come.
func endDependsOnTiming(h workload.History) bool {
	return slices.ContainsFunc(h.Steps, func(step workload.Step) bool {
		deletion, is := step.Action.(workload.DeleteReference)
		return is && !deletion.Restored
	})
}

// leavesLead reports whether another shard searches the next lead, and then drops the lead.
func (k *SampleHistories) leavesLead() bool {
	h, passed := k.Subject.Leads.PassLead()
	if h != nil {
		k.scenario(*h) // this uses up the lead's name, on which the names and thus the keys of later leads depend
	}
	return passed
}

// searchGuesses searches the histories that only this shard has run, and that reach new code as far as the shard
// knows. The merge may have no use for them, so each sample gets only the shard's part of limit.
func (ls *Leads) searchGuesses(limit int) error {
	d := ls.Searcher.Division
	if d == nil {
		return nil
	}
	for _, k := range ls.Histories.Samples {
		for ; k.guesses*d.count < limit && !ls.Scope.Interrupted(); k.guesses++ {
			if err := ls.searchNext(k, k.Subject.Leads.NextGuess); err != nil {
				return err
			}
		}
	}
	return nil
}
