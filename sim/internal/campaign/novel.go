package campaign

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// A NovelSearcher searches the novel histories for faults: those that reach code which no earlier history has reached.
type NovelSearcher struct {
	Scope     *stop.Scope
	Histories *Histories
	Learner   *Learner
	Searcher  *Searcher
}

// Search searches novel histories until each sample has had limit of them, or the round's share. The samples take turns.
func (ns *NovelSearcher) Search(limit int) error {
	limit = min(limit, ns.Histories.Limit/historiesPerSearch)
	for i, subject := range ns.Histories.Campaign.Turns(ns.Scope.Context(), limit) {
		k := ns.Histories.Samples[i]
		if k.leavesNovel() {
			continue
		}
		if err := ns.searchNext(k, subject.Novel.Next); err != nil {
			return err
		}
	}
	return ns.searchProvisional(limit)
}

// searchNext searches the history that next returns, if any.
func (ns *NovelSearcher) searchNext(k *SampleHistories, next func(context.Context) (*histories.NovelHistory, error)) error {
	if ns.Histories.FaultFree.isUnhealthy(k.creation) {
		return nil
	}
	novel, err := next(ns.Scope.Context())
	if novel == nil {
		return err
	}
	sc := k.scenario(novel.History)
	sc.SearchFrom = novel.From
	if ok, err := ns.Learner.Learn(sc); !ok || err != nil {
		return err
	}
	if ns.Learner.outOfFocus[sc] {
		return ns.searchNext(k, next)
	}
	if d := ns.Searcher.Division; d != nil {
		d.novel[sc.Name] = true
	}
	RelaxAfterDeletedReference(sc)
	for _, kind := range novel.Wrong {
		sc.Checks.FinalState = oracle.WithoutWaived(sc.Checks.FinalState, []oracle.Waiver{{Kind: kind}})
	}
	return ns.Searcher.Search(ns.Searcher.Quick(), sc)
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
func endDependsOnTiming(h history.History) bool {
	return slices.ContainsFunc(h.Steps, func(step history.Step) bool {
		deletion, is := step.Action.(history.DeleteReference)
		return is && !deletion.Restored
	})
}

// leavesNovel reports whether another shard searches the next novel history, and then drops that history.
func (k *SampleHistories) leavesNovel() bool {
	h, passed := k.Subject.Novel.Pass()
	if h != nil {
		k.scenario(*h) // this uses up the history's name, on which the names and thus the keys of later ones depend
	}
	return passed
}

// searchProvisional searches the histories that only this shard has run, and that reach new code as far as the shard
// knows. The merge may have no use for them, so each sample gets only the shard's part of limit.
func (ns *NovelSearcher) searchProvisional(limit int) error {
	d := ns.Searcher.Division
	if d == nil {
		return nil
	}
	for _, k := range ns.Histories.Samples {
		for ; k.provisional*d.count < limit && !ns.Scope.Interrupted(); k.provisional++ {
			if err := ns.searchNext(k, k.Subject.Novel.NextProvisional); err != nil {
				return err
			}
		}
	}
	return nil
}
