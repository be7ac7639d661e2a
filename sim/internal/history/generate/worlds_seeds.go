package generate

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// referencesPerWorld is how many fields that refer to other objects one candidate sets.
const referencesPerWorld = 8

// seed spawns the candidates that need no survey: the other samples, the immutable references, lists, selectors and a long wait.
func (c *worldCorpus) seed() {
	s := c.subject
	var references []delta.FieldChange
	for _, f := range s.Fields {
		if f.Immutable && (len(f.Values[0].Objects) > 0 || f.Source == delta.Guessed) {
			references = append(references, f.Values[0])
		}
	}
	c.considerTogether(action.MoreInputs, references)
	for _, sample := range s.Samples {
		c.consider(action.Inputs, [][]delta.FieldChange{sample})
	}
	c.seedLists()
	c.seedSelectors()
	if wait, ok := action.TimerWait(s.Subject); ok {
		s.later(action.Inputs, func(t *loop.T) { c.awaitTimers(t, wait) })
	}
}

// seedLists creates the sample with other lengths of the lists that it has. The surveys get to those lengths late, and only
// for a field whose first edit has had an effect.
func (c *worldCorpus) seedLists() {
	s := c.subject
	fields := slices.DeleteFunc(slices.Clone(s.Fields), func(f delta.FieldChanges) bool { return !f.Present && f.Default == nil })
	for _, d := range s.Surroundings.Resized(action.Input{Manifest: s.Manifest}, fields) {
		c.consider(action.UndoneInputs, slices.Collect(slices.Chunk(d.Changes, 1)))
	}
}

// maxSeededSelectors is how many selectors that the sample lacks are candidates.
const maxSeededSelectors = 2

// seedSelectors spawns a candidate for each label selector that the sample lacks. If the operator matches the labels itself,
// no request shows followReferences that the field selects anything.
func (c *worldCorpus) seedSelectors() {
	left := maxSeededSelectors
	for _, f := range c.subject.Fields {
		if value, _ := f.Values[0].Value.(map[string]any); value["matchLabels"] != nil && !f.Present && !f.Embedded && left > 0 {
			left--
			c.consider(action.UndoneInputs, [][]delta.FieldChange{f.Values[:1]})
		}
	}
}

// followReferences spawns candidates for those edits of a survey after which the operator has asked for an object by a
// text of the edit. The run thus tells which fields are references, whatever their names are.
func (c *worldCorpus) followReferences(probes []probe, r *run.Result) {
	if c.reached == nil {
		return
	}
	names := c.subject.Surroundings.Names(r)
	var references []delta.FieldChange
	for _, p := range probes {
		for _, change := range p.states[0] {
			asked := slices.DeleteFunc(jsonobj.Texts(change.Value), func(text string) bool { return !names[text] || c.names[text] })
			if slices.Sort(asked); len(asked) > 0 && !p.detail && c.first("reference", asked) {
				references = append(references, change)
			}
		}
	}
	c.considerTogether(action.Inputs, references)
}

// considerTogether is like consider for changes that may interfere with each other. It spawns as few tasks as it can.
func (c *worldCorpus) considerTogether(priority action.Priority, changes []delta.FieldChange) {
	for _, together := range action.PackChanges(changes, referencesPerWorld) {
		c.consider(priority, slices.Collect(slices.Chunk(together, 1)))
	}
}

// consider spawns the task that creates the sample with some edits. Unless the operator works with them, each half of the
// edits gets its own run, and a single edit gets what it lacks.
func (c *worldCorpus) consider(priority action.Priority, edits [][]delta.FieldChange) {
	if c.reached == nil {
		return
	}
	c.subject.later(priority, func(t *loop.T) {
		// An endless loop would cost as much as many candidates, and the histories of the same fields report it in their own
		// time. Only the steps are limited, because an operator may loop for some seconds until its pods are ready.
		limits := engine.Limits{Steps: 2 * c.subject.creation.limits.Steps}
		w, ok := c.probe(t, priority, world{}, action.History{Initial: slices.Concat(edits...), Limits: limits})
		ok = ok && !lacksVerdict(w.History, w.run)
		w.Limits = engine.Limits{}
		switch {
		case ok && c.works(w):
			if c.judge(w) && c.isNovel(w) {
				c.join(w)
			}
		case len(edits) > 1:
			c.consider(priority, edits[:len(edits)/2])
			c.consider(priority, edits[len(edits)/2:])
		case ok && c.judge(w):
			c.complete(w)
		}
	})
}

// awaitTimers lets a long time pass. If the operator's timers run new code, the wait until the hour in which most of that
// code runs is a world.
func (c *worldCorpus) awaitTimers(t *loop.T, wait action.Wait) {
	w, ok := c.probe(t, action.Inputs, world{}, action.Sequence(wait))
	if !ok || !c.judge(w) || !c.isNovel(w) {
		return
	}
	branches := make([]int, wait.Hours+1)
	for _, branch := range w.run.Branches {
		if branch.At > c.subject.creation.Trace.End {
			branches[min(int(branch.At/time.Hour), wait.Hours)]++
		}
	}
	wait.Hours = max(slices.Index(branches, slices.Max(branches)), 1) // the wait begins some minutes after the full hour
	if w, ok = c.probe(t, action.Inputs, world{}, action.Sequence(wait)); ok && c.judge(w) && c.isNovel(w) {
		c.join(w)
	}
}

// considerBlock spawns the candidate that sets all fields of an optional block, after an edit of one of them has had an
// effect. Such fields often matter only together, as a password and the algorithm that uses it do.
func (c *worldCorpus) considerBlock(edit []delta.FieldChange) {
	s := c.subject
	if c.reached == nil || len(edit) != 1 {
		return
	}
	block := edit[0].Path.Parent()
	if _, isSet := block.Get(s.Manifest); isSet || !c.first("block", block) {
		return
	}
	var changes []delta.FieldChange
	for _, f := range s.LeafFields() {
		// Each optional field brings the required ones along.
		if slices.Equal(f.Path.Parent(), block) && !f.Required && f.Source != delta.Guessed {
			changes = append(changes, f.Values[0])
		}
	}
	if len(changes) > 1 {
		c.consider(action.MoreInputs, action.PackChanges(changes, maxBatch)[:1])
	}
}
