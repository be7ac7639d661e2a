package generate

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A unit is one piece of coverage: a branch of the operator's code, a type of write, or a type of write in
// response to a type of action.
type unit struct {
	branch                     int
	action, verb, kind, detail string
	// forNode marks a write in response to a node. Another reconciler makes it than the same write in
	// response to the user's object, with error handling of its own.
	forNode bool
}

// nodeAction names the actions by which a node comes to match a selector.
const nodeAction = "node"

// weight says how much a fault is likely to find where a unit is first reached.
func (u unit) weight() int {
	switch {
	case u.verb == "":
		return 1
	case u.action == "":
		return 40
	}
	return 10
}

// unitsOf returns the coverage of a run from one time up to another, in which the operator responds to
// the named action.
func (ob observer) unitsOf(r *run.Result, action string, from, until time.Duration) (all []unit) {
	steps := between(r.Trace.Steps, from, until)
	for i := range steps {
		p, changes := steps[i].Point, steps[i].Changes
		if !slices.Contains(ob.target.Processes, p.Process) || len(changes) == 0 || changes[0].After != nil && check.Heartbeat(changes[0].Ref, changes[0].After.Content()) {
			continue
		}
		if write := (unit{verb: p.Verb, kind: p.Kind, detail: p.Detail, forNode: action == nodeAction && p.Kind == "Node"}); !slices.Contains(all, write) {
			all = append(all, write, unit{action: action, verb: p.Verb, kind: p.Kind, detail: p.Detail})
		}
	}
	if len(all) == 0 { // without a write, no fault can change the outcome
		return nil
	}
	for _, b := range r.Branches {
		if from <= b.At && b.At < until {
			all = append(all, unit{branch: b.Number})
		}
	}
	return all
}

// responseTo returns the coverage of a history's run from its last action on.
func (q *NovelQueue) responseTo(h action.History, script *action.Script, r *run.Result) []unit {
	if len(h.Steps) == 0 {
		return q.subject.observer().unitsOf(r, "create", 0, r.Trace.End)
	}
	last := len(h.Steps) - 1
	act := fmt.Sprintf("%T", h.Steps[last].Action)
	switch h.Steps[last].Action.(type) {
	case action.Edit, action.Revert:
		act = "edit"
	case action.JoinNode, action.RelabelNode:
		act = nodeAction
	}
	return q.subject.observer().unitsOf(r, act, script.Starts[last], r.Trace.End)
}

// Searched tells the campaign about a history that is searched for faults in any case, so that no other
// is searched for the same code.
func (q *NovelQueue) Searched(h action.History, r *run.Result) {
	for _, u := range q.responseTo(h, h.Script(&q.subject.Target), r) {
		q.subject.campaign.covered[u] = true
	}
}

// A NovelHistory reaches code that no earlier history has reached, and so deserves a search for faults. For example, the
// first edit that makes the operator update its Deployment is novel, and a second such edit is not.
type NovelHistory struct {
	action.History
	// From is the time of the last action. The searches of other histories try the faults before that time.
	From time.Duration
	// Wrong lists the kinds that end up wrong without any fault. A search cannot compare them.
	Wrong []string
	// WholeLife reports that the history ends with the deletion of the object, and gets faults from its creation on. A fault
	// during the creation may lose what the deletion has to restore, such as the replicas of a Deployment.
	WholeLife bool

	reached []unit
	score   int
}

// A NovelQueue holds the novel histories of a subject that have not been searched yet.
type NovelQueue struct {
	subject *SampleSearch
	// A shard knows only its own runs, so the histories that it finds novel are provisional.
	certain, provisional []*NovelHistory
}

// follow queues a passing history if it reaches new code.
func (q *NovelQueue) follow(h action.History, script *action.Script, r *run.Result) {
	if h.Oracle == "" { // otherwise nothing has shown that the history has one right end
		q.addIfNovel(h, q.responseTo(h, script, r))
	}
}

// followFailing queues a history that fails only in its end state, if it makes a new type of write. The history's
// other objects can still be compared, so its failure need not hide the failures that take a fault.
func (q *NovelQueue) followFailing(h action.History, script *action.Script, r *run.Result) {
	s := q.subject
	if len(r.Failed()) > len(r.Violations) || Recreates(r) || len(h.Steps) == 0 {
		return
	}
	novel := &NovelHistory{History: h, Wrong: []string{s.Kind()}}
	for _, sym := range s.observer().differencesOf(r.Violations...) {
		if !slices.Contains(novel.Wrong, sym.kind) {
			novel.Wrong = append(novel.Wrong, sym.kind)
		}
	}
	for _, u := range q.responseTo(h, script, r) {
		// A passing history with the same code is the better one to search, so u is not marked as covered.
		if u.verb != "" && !s.campaign.covered[u] && !q.reaches(u) {
			novel.reached, novel.score = append(novel.reached, u), 1
		}
	}
	if novel.score > 0 {
		q.keep(novel)
	}
}

// reaches reports whether u is the reason why some history is in the queue.
func (q *NovelQueue) reaches(u unit) bool {
	return slices.ContainsFunc(slices.Concat(q.certain, q.provisional), func(n *NovelHistory) bool { return slices.Contains(n.reached, u) })
}

// addIfNovel marks the units of a history as covered, and queues the history if any of them is new.
func (q *NovelQueue) addIfNovel(h action.History, units []unit) {
	novel := &NovelHistory{History: h}
	for _, u := range units {
		if !q.subject.campaign.covered[u] {
			q.subject.campaign.covered[u] = true
			novel.reached = append(novel.reached, u)
			novel.score += u.weight()
		}
	}
	if novel.score > 0 && !h.OnlyCreates() {
		q.keep(novel)
	}
}

// maxNovelShrinkRuns bounds the runs that shrink a novel history.
const maxNovelShrinkRuns = 8

const (
	// RunsPerNovel is the ratio of all histories to those that are also searched for faults.
	RunsPerNovel = 25
	// The first earlyNovel histories of a subject are due after earlyRuns, so that a slow operator gets some too.
	earlyNovel, earlyRuns = 2, 30
)

// Due yields up to limit histories as they become due. When that is, and which history is then the best, depends on the
// progress of the subject's histories alone, so all shards agree on it and can take turns.
func (q *NovelQueue) Due(t *loop.T, limit int) iter.Seq[*NovelHistory] {
	return func(yield func(*NovelHistory) bool) {
		s, shard := q.subject, q.subject.campaign.Shard
		for n := range limit {
			runs := (n + 1) * RunsPerNovel
			if n < earlyNovel {
				runs = earlyRuns
			}
			isDue := func() bool {
				return len(q.certain)+len(q.provisional) > 0 && (s.Spent() >= runs || !s.agenda.hasTasksBefore(action.Chains))
			}
			if !t.Await(isDue) || t.Stopped() {
				return
			}
			isOwn := shard.Count < 2 || (n+slices.Index(s.campaign.Subjects, s))%shard.Count == shard.Index-1
			var novel *NovelHistory
			if len(q.certain) > 0 {
				novel = takeBest(&q.certain)
			} else if isOwn { // the merge may have no use for a provisional history, so a shard searches only its part
				novel = takeBest(&q.provisional)
			}
			if isOwn && !yield(novel) {
				return
			}
		}
	}
}

// Take removes and returns the history that is most worth a search for faults, or nil if none is left.
func (q *NovelQueue) Take() *NovelHistory {
	if len(q.certain) == 0 {
		return nil
	}
	return takeBest(&q.certain)
}

// takeBest removes and returns the first history with the highest score.
func takeBest(all *[]*NovelHistory) *NovelHistory {
	best := slices.MaxFunc(*all, func(a, b *NovelHistory) int { return a.score - b.score })
	*all = slices.DeleteFunc(*all, func(n *NovelHistory) bool { return n == best })
	return best
}

// Shrink simplifies a novel history as far as it still reaches new code, so that what its search finds is small too.
// Shrink also sets the history's From.
func (q *NovelQueue) Shrink(t *loop.T, n *NovelHistory) {
	s := q.subject

	if n.Wrong == nil && (len(n.Steps) > 1 || len(n.Paths()) > 1) {
		needed := slices.MaxFunc(n.reached, func(a, b unit) int { return a.weight() - b.weight() })
		n.History, _ = s.shrink(t, n.History, nil, maxNovelShrinkRuns, func(h action.History, r *run.Result) bool {
			return skipReason(r) == "" && onlyBreaches(r) && slices.Contains(q.responseTo(h, h.Script(&s.Target), r), needed)
		})
	}
	if starts := n.Script(&s.Target).Starts; len(starts) > 0 {
		n.From = starts[len(starts)-1]
	}
}
