package generate

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A world is the sample together with what the operator reads around it. The corpus begins with the world in which the
// sample is simply created. A candidate joins the corpus if its run reaches code that no world has reached before:
//
//   - an object for a read that found nothing (worlds_supply.go);
//   - a field that makes the operator read or create another object, an optional block, or a long wait (worlds_seeds.go);
//   - a status that another controller writes (worlds_status.go);
//   - labels with which an object enters a selector (worlds_select.go).
//
// A world that joins has its inputs varied (worlds_vary.go, worlds_undo.go), and gets edits,
// deletions and faults (worlds_follow.go).

// Surroundings tell what an operator reads around a subject. supply.Vicinity implements the interface.
type Surroundings interface {
	// Names returns the texts by which the operator has asked for objects: their names, and the values in selectors.
	Names(*run.Result) map[string]bool
	// Inputs returns the objects that the operator reads in the run of a script, its children included.
	Inputs(*action.Script, *run.Result) []action.Input
	// Needs returns the reads that have found nothing.
	Needs(*run.Result) []action.Offer
	// Contents returns the needs for other data in the script's Secrets and ConfigMaps, and for statuses.
	Contents(*action.Script, *run.Result) []action.Offer
	// Changes returns new values for the fields that the code reads in an input, and the values that decide a branch.
	Changes(action.Input) (generated, decisive []delta.FieldChange)
	// Statuses returns what the input's own controller may report.
	Statuses(action.Input) []action.InputStatus
	// Results returns what that controller reports once it has done its work.
	Results(action.Input) action.Results
	// Departures returns further states of the input's content, such as other lengths of its lists.
	Departures(action.Input) []action.Departure
	// Resized returns other lengths for the lists among some fields of an object.
	Resized(action.Input, []delta.FieldChanges) []action.Departure
	// Relabellings returns the changes of labels by which objects enter or leave a selector.
	Relabellings(*action.Script, *run.Result) []action.Departure
}

// A world is a history that leads to a state of the inputs, with its run.
type world struct {
	action.History
	run *run.Result
	// depth counts the worlds from which this one is derived.
	depth int
	// selection names the objects that have got labels to enter a selector. An input may matter only then, and is varied again.
	selection string
}

// The bounds of one subject's corpus. They end the work for an operator that reads every kind, and for references that
// form a cycle.
const (
	maxWorlds = 24
	maxDepth  = 6
	// maxWorldProbes bounds the runs of candidates.
	maxWorldProbes = 120
)

// A worldCorpus holds the worlds of one subject.
type worldCorpus struct {
	subject *SampleSearch
	// reached holds the blocks of code that have run in some world. It is nil if the subject gets no worlds.
	reached coverage.BlockSet
	// usual is the end state of the sample alone.
	usual oracle.State
	// done holds a key for each piece of work that needs to be done in only one world.
	done map[string]bool
	// names are the texts by which the operator asks for objects when the sample is created.
	names          map[string]bool
	worlds, probes int
	visitor        visitor
	// heldKinds counts the kinds of children that have been kept terminating.
	heldKinds int
	// forFaults holds the worlds that deserve a search for faults, in the order in which they have joined.
	forFaults []*NovelHistory
	// watchers are the functions that plans have passed to oracle.Pass.OnWorld.
	watchers []func(*oracle.InputWorld)
}

// plan spawns the task that begins the corpus. A search for one known failure has no use for other worlds.
func (c *worldCorpus) plan() {
	s := c.subject
	if s.Surroundings == nil || s.campaign.Wants != nil {
		return
	}
	c.reached, c.done, c.names = coverage.BlockSet{}, map[string]bool{}, s.Surroundings.Names(s.creation.run)
	c.visitor.corpus = c
	c.usual = state.NewLedger(s.creation.Trace, s.Processes).End()
	s.later(action.Inputs, func(*loop.T) {
		c.join(world{run: s.creation.run})
		c.seed()
	})
}

// first reports whether a piece of work is new, and records it as done.
func (c *worldCorpus) first(key ...any) bool {
	text := fmt.Sprintln(key...)
	isNew := !c.done[text]
	c.done[text] = true
	return isNew
}

// probe runs a candidate that is derived from a world, and reports nothing. ok is false unless the history has happened as
// planned, which it has not if a webhook rejects a supply.
func (c *worldCorpus) probe(t *loop.T, priority action.Priority, from world, h action.History) (_ world, ok bool) {
	s := c.subject
	if c.probes == maxWorldProbes || c.worlds == maxWorlds || from.depth == maxDepth || h.Script(&s.Target).Unusable {
		return world{}, false
	}
	c.probes++
	r, leftOut := s.attempt(t, priority, Shard{}, h)
	if !leftOut && skipReason(r) != "" {
		s.Tally.Histories++
		s.Tally.Skipped[skipReason(r)]++
	}
	return world{History: h, run: r, depth: from.depth + 1, selection: from.selection}, skipReason(r) == ""
}

// judge reports the failures of a candidate, and returns whether its run has an end state.
func (c *worldCorpus) judge(w world) bool {
	c.subject.evaluate(action.Inputs, w.History, w.Script(&c.subject.Target), w.run)
	return !hasFatalFailure(w.run)
}

// isNovel reports whether a candidate has reached code that no world has.
func (c *worldCorpus) isNovel(w world) bool {
	return slices.ContainsFunc(w.run.Blocks, func(block uint64) bool { return !c.reached[block] })
}

// works reports whether the operator gets as far in a candidate as with the sample alone: no custom object has a new
// trouble, and no new error persists.
func (c *worldCorpus) works(w world) bool {
	s, run := c.subject, w.run.Trace
	troubles := state.NewLedger(run, s.Processes).End().NewTroubles(c.usual)
	if hasFatalFailure(w.run) || slices.ContainsFunc(troubles, func(t state.Trouble) bool { return !t.OfPods() }) {
		return false
	}
	since := s.Created + state.Transient
	if len(statusesIn(w)) > 0 { // the operator may rightly have complained until then
		since = c.lastAction(w)
	}
	for i := range run.Notes {
		if text := s.observer().loggedError(&run.Notes[i]); text != "" && !s.creation.Errors[text] && run.Notes[i].At > since {
			return false
		}
	}
	return true
}

// join adds a world to the corpus, and spawns the work that follows from it. The corpus may have filled up while the
// candidate ran.
func (c *worldCorpus) join(w world) {
	s := c.subject
	if c.worlds == maxWorlds {
		return
	}
	c.worlds++
	c.reached.Add(w.run.Blocks)
	w.Oracle = ""
	end := state.NewLedger(w.run.Trace, s.Processes).End()
	inputs := s.Surroundings.Inputs(w.Script(&s.Target), w.run)
	if !isServed(end.Holding(s.Manifest), inputs) {
		return
	}
	s.Tally.ActsInSomeWorld = s.Tally.ActsInSomeWorld || end.Holding(s.Manifest).IsWrittenByOperator() || len(end.Children()) > 0
	c.supply(w, s.Surroundings.Needs(w.run))
	for _, watch := range c.watchers {
		watch(&oracle.InputWorld{History: w.History, End: end, Inputs: inputs, Generated: func(in action.Input) []delta.FieldChange {
			generated, _ := s.Surroundings.Changes(in)
			return generated
		}})
	}
	c.follow(w, inputs)
	for _, in := range inputs {
		c.vary(w, in, end.Holding(in.Manifest))
		c.visitor.varyResults(w, in, inputs, end.Holding(in.Manifest))
	}
	c.visitor.relabel(w, inputs)
}

// isServed reports whether the operator's work in a world may be for the sample, which is nil if it is gone. If all children
// belong to other objects, the sample is only an input of those, and their kind's histories cover the world.
func isServed(sample *state.Object, inputs []action.Input) bool {
	children := slices.DeleteFunc(slices.Clone(inputs), func(in action.Input) bool { return !in.IsChild })
	return sample != nil && (sample.IsWrittenByOperator() || len(children) == 0 || slices.ContainsFunc(children, func(in action.Input) bool {
		owners := jsonobj.OwnerUIDs(in.Manifest)
		return len(owners) == 0 || slices.Contains(owners, sample.UID())
	}))
}
