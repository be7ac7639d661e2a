package oracle

import (
	"math"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// An actor is the author of a write.
type actor int

const (
	nobody     actor = iota
	byUser           // the scenario: its initial objects and its timeline
	byOperator       // a process under test
	byCluster        // any other process
)

// The step numbers of the writes before the first step, and of what never happens.
const (
	given = -1
	never = math.MaxInt
)

// A revision is one version of an object, and the step that wrote it.
type revision struct {
	content map[string]any
	by      actor
	step    int
	once    sync.Once
	flat    *flat
}

// fields returns the flattened content, which is computed on demand.
func (r *revision) fields() *flat {
	r.once.Do(func() { r.flat = flatten(r.content) })
	return r.flat
}

// An object is the life of one object, from its creation on. One that is created again is another
// object.
type object struct {
	ref       engine.Ref
	revisions []*revision
	touched   int   // the first step in which the operator wrote the object, or never
	deleted   int   // the step that removed it, or never
	deleter   actor // who removed it
	custom    bool  // its kind is not one of Kubernetes' own
	startup   bool  // the operator created it before the user did anything, and it has no owner
	record    bool  // the operator created it on a timer; see isRecord
}

func (o *object) last() *revision         { return o.revisions[len(o.revisions)-1] }
func (o *object) content() map[string]any { return o.last().content }
func (o *object) creator() actor          { return o.revisions[0].by }
func (o *object) created() int            { return o.revisions[0].step }
func (o *object) uid() string             { return standin.String(o.content(), "metadata", "uid") }
func (o *object) terminating() bool       { return isTerminating(o.content()) }

func (o *object) owners() []map[string]any {
	return standin.Items(o.content(), "metadata", "ownerReferences")
}

func (o *object) ownedBy(uid string) bool {
	return slices.ContainsFunc(o.owners(), func(owner map[string]any) bool { return owner["uid"] == uid })
}

// isSpec reports whether the object is a custom resource of the user, whose status is the
// operator's answer.
func (o *object) isSpec() bool { return o.custom && o.creator() == byUser }

func isTerminating(content map[string]any) bool {
	return standin.Field(content, "metadata", "deletionTimestamp") != nil
}

// writer returns who last set, changed or removed a field. later is false if that was at the
// object's creation.
func (o *object) writer(field string) (by actor, later bool) {
	value, present := o.last().fields().leaves[field]
	for i := len(o.revisions) - 1; i > 0; i-- {
		if earlier, was := o.revisions[i-1].fields().leaves[field]; was != present || !equal(earlier, value) {
			return o.revisions[i].by, true
		}
	}
	if present {
		return o.creator(), false
	}
	return nobody, false
}

// A ledger holds every revision of every object of a run, except heartbeats.
type ledger struct {
	trace     *engine.Trace
	processes []string
	objects   []*object // in the order of their creation
	firstUser int       // the first step of the timeline, or 0 if there is none
	// prompted is the time of the latest change that the operator did not make.
	prompted time.Duration
}

func newLedger(t *engine.Trace, processes []string) *ledger {
	l := &ledger{trace: t, processes: processes}
	l.firstUser = max(0, slices.IndexFunc(t.Steps, func(s engine.Step) bool { return isEvent(&s) }))
	alive := map[engine.Ref]*object{}
	for _, c := range t.Given {
		l.add(alive, c, byUser, given)
	}
	for i := range t.Steps {
		for _, c := range t.Steps[i].Changes {
			l.add(alive, c, l.actorOf(t.Steps[i].Point.Process), i)
		}
	}
	return l
}

// isEvent reports whether a step is an action of the user, as opposed to one that a fault makes.
func isEvent(s *engine.Step) bool {
	return s.Point.Process == engine.User && s.Point.Verb != engine.VerbTouch && s.Point.Verb != engine.VerbSteal
}

func (l *ledger) actorOf(process string) actor {
	switch {
	case process == engine.User:
		return byUser
	case slices.Contains(l.processes, process):
		return byOperator
	}
	return byCluster
}

func (l *ledger) add(alive map[engine.Ref]*object, c engine.Change, by actor, step int) {
	o := alive[c.Ref]
	if c.After == nil {
		if o != nil {
			o.deleted, o.deleter = step, by
			delete(alive, c.Ref)
			l.note(by, step)
		}
		return
	}
	content := c.After.Content()
	if check.Heartbeat(c.Ref, content) || slices.Contains(ignoredKinds, c.Ref.Kind) {
		return
	}
	if o == nil {
		o = &object{ref: c.Ref, touched: never, deleted: never, custom: isCustom(content)}
		o.startup = by == byOperator && step < l.firstUser && standin.Field(content, "metadata", "ownerReferences") == nil
		alive[c.Ref], l.objects = o, append(l.objects, o)
	}
	if by == byOperator {
		o.touched = min(o.touched, step)
	}
	o.revisions = append(o.revisions, &revision{content: content, by: by, step: step})
	if l.note(by, step); by == byOperator && len(o.revisions) == 1 {
		o.record = l.isRecord(o, l.trace.Steps[step].At)
	}
}

// note records the time of a change, unless the operator made it.
func (l *ledger) note(by actor, step int) {
	if by != byOperator && step != given {
		l.prompted = l.trace.Steps[step].At
	}
}

// before returns the state just before a step.
func (l *ledger) before(step int) State {
	s := State{objects: map[engine.Ref]*object{}}
	for _, o := range l.objects {
		if o.created() >= step {
			break
		}
		if o.deleted < step {
			continue
		}
		then := *o
		then.revisions = o.revisions[:sort.Search(len(o.revisions), func(i int) bool { return o.revisions[i].step >= step })]
		if then.touched >= step {
			then.touched = never
		}
		s.objects[o.ref] = &then
	}
	return s
}

// end returns the state at the end of the run.
func (l *ledger) end() State { return l.before(len(l.trace.Steps)) }

// stepAfter returns the first step that is later than the given time.
func (l *ledger) stepAfter(at time.Duration) int {
	return sort.Search(len(l.trace.Steps), func(i int) bool { return l.trace.Steps[i].At > at })
}

// find returns the object of a name that existed just before a step, with its whole life, or nil.
func (l *ledger) find(ref engine.Ref, step int) *object {
	for _, o := range l.objects {
		if o.ref == ref && o.created() < step && step <= o.deleted {
			return o
		}
	}
	return nil
}
