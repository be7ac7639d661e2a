package state

import (
	"math"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// An Actor is the author of a write.
type Actor int

// The actors.
const (
	nobody     Actor = iota
	ByUser           // the scenario: its initial objects and its timeline
	ByOperator       // a process under test
	ByCluster        // any other process
)

// The step numbers of the writes before the first step, and of what never happens.
const (
	BeforeStart = -1
	Never       = math.MaxInt
)

// An ObjectVersion is one version of an object, and the step that wrote it.
type ObjectVersion struct {
	Content map[string]any
	By      Actor
	Step    int
	once    sync.Once
	flat    *Flat
}

// Fields returns the flattened content, which is computed on demand.
func (r *ObjectVersion) Fields() *Flat {
	r.once.Do(func() { r.flat = Flatten(r.Content) })
	return r.flat
}

// An Object is the life of one object, from its creation on. One that is created again is another
// object.
type Object struct {
	Ref       engine.Ref
	Revisions []*ObjectVersion
	touched   int   // the first step in which the operator wrote the object, or never
	Deleted   int   // the step that removed it, or never
	deleter   Actor // who removed it
	Custom    bool  // its kind is not one of Kubernetes' own
	Startup   bool  // the operator created it before the user did anything, and it has no owner
	record    bool  // the operator created it on a timer; see isRecord
}

// Last returns the latest revision.
func (o *Object) Last() *ObjectVersion { return o.Revisions[len(o.Revisions)-1] }

// Content returns the content of the latest revision.
func (o *Object) Content() map[string]any { return o.Last().Content }

// Creator returns who created the object.
func (o *Object) Creator() Actor { return o.Revisions[0].By }

// Created returns the step that created the object.
func (o *Object) Created() int { return o.Revisions[0].Step }

// UID returns the object's UID.
func (o *Object) UID() string { return jsonobj.String(o.Content(), "metadata", "uid") }

// IsWrittenByOperator reports whether the operator has created or changed the object.
func (o *Object) IsWrittenByOperator() bool { return o.touched != Never }

// IsDeletedByOperator reports whether the operator has deleted the object, or has begun its deletion.
func (o *Object) IsDeletedByOperator() bool {
	i := slices.IndexFunc(o.Revisions, func(r *ObjectVersion) bool { return isTerminating(r.Content) })
	return i < 0 && o.deleter == ByOperator || i >= 0 && o.Revisions[i].By == ByOperator
}

// Terminating reports whether the object is being deleted.
func (o *Object) Terminating() bool { return isTerminating(o.Content()) }

// Owners returns the object's owner references.
func (o *Object) Owners() []map[string]any {
	return jsonobj.Items(o.Content(), "metadata", "ownerReferences")
}

// OwnedBy reports whether the object has an owner with the given UID.
func (o *Object) OwnedBy(uid string) bool {
	return slices.Contains(jsonobj.OwnerUIDs(o.Content()), uid)
}

// IsSpec reports whether the object is a custom resource of the user, whose status is the
// operator's answer.
func (o *Object) IsSpec() bool { return o.Custom && o.Creator() == ByUser }

func isTerminating(content map[string]any) bool {
	return jsonobj.Field(content, "metadata", "deletionTimestamp") != nil
}

// Writer returns who last set, changed or removed a field. later is false if that was at the
// object's creation.
func (o *Object) Writer(field string) (by Actor, later bool) {
	value, present := o.Last().Fields().Leaves[field]
	for i := len(o.Revisions) - 1; i > 0; i-- {
		if earlier, was := o.Revisions[i-1].Fields().Leaves[field]; was != present || !Equal(earlier, value) {
			return o.Revisions[i].By, true
		}
	}
	if present {
		return o.Creator(), false
	}
	return nobody, false
}

// A Ledger holds every revision of every object of a run, except heartbeats.
type Ledger struct {
	Trace     *engine.Trace
	Processes []string
	scope     Purpose
	Objects   []*Object // in the order of their creation
	FirstUser int       // the first step of the timeline, or 0 if there is none
	// prompted is the time of the latest change that the operator did not make.
	prompted time.Duration
}

// NewLedger reads a run. processes names those under test.
func NewLedger(t *engine.Trace, processes []string) *Ledger {
	return readLedger(t, processes, Oracles)
}

func readLedger(t *engine.Trace, processes []string, scope Purpose) *Ledger {
	l := &Ledger{Trace: t, Processes: processes, scope: scope}
	l.FirstUser = max(0, slices.IndexFunc(t.Steps, func(s engine.Step) bool { return IsUserAction(&s) }))
	alive := map[engine.Ref]*Object{}
	for _, c := range t.Given {
		l.add(alive, c, ByUser, BeforeStart)
	}
	for i := range t.Steps {
		by := l.ActorOf(t.Steps[i].Point.Process)
		for _, c := range t.Steps[i].Changes {
			l.add(alive, c, by, i)
			if by == ByOperator && c.Ref.Kind == "Namespace" && c.Before == nil {
				by = ByCluster // the default objects of a namespace appear in the request that creates it
			}
		}
	}
	return l
}

// IsUserAction reports whether a step is an action of the user, as opposed to one that a fault makes.
func IsUserAction(s *engine.Step) bool {
	return s.Point.Process == engine.User && s.Point.Verb != engine.VerbTouch && s.Point.Verb != engine.VerbSteal
}

// ActorOf returns the part that a process plays in the run.
func (l *Ledger) ActorOf(process string) Actor {
	switch {
	case process == engine.User:
		return ByUser
	case slices.Contains(l.Processes, process):
		return ByOperator
	}
	return ByCluster
}

func (l *Ledger) add(alive map[engine.Ref]*Object, c engine.Change, by Actor, step int) {
	o := alive[c.Ref]
	if c.After == nil {
		if o != nil {
			o.Deleted, o.deleter = step, by
			delete(alive, c.Ref)
			l.note(by, step)
		}
		return
	}
	content := c.After.Content()
	if IsHeartbeat(c.Ref, content) || l.scope.hidesKind(c.Ref.Kind) {
		return
	}
	if o == nil {
		o = &Object{Ref: c.Ref, touched: Never, Deleted: Never, Custom: IsCustom(content)}
		o.Startup = by == ByOperator && step < l.FirstUser && jsonobj.Field(content, "metadata", "ownerReferences") == nil
		alive[c.Ref], l.Objects = o, append(l.Objects, o)
	}
	if by == ByOperator {
		o.touched = min(o.touched, step)
	}
	o.Revisions = append(o.Revisions, &ObjectVersion{Content: content, By: by, Step: step})
	l.note(by, step)
	if by == ByOperator && len(o.Revisions) == 1 {
		o.record = l.isRecord(o, l.Trace.Steps[step].At)
	}
}

// note records the time of a change, unless the operator made it.
func (l *Ledger) note(by Actor, step int) {
	if by != ByOperator && step != BeforeStart {
		l.prompted = l.Trace.Steps[step].At
	}
}

// Before returns the state just before a step.
func (l *Ledger) Before(step int) Snapshot {
	s := Snapshot{Objects: map[engine.Ref]*Object{}}
	for _, o := range l.Objects {
		if o.Created() >= step {
			break
		}
		if o.Deleted < step {
			continue
		}
		then := *o
		then.Revisions = o.Revisions[:sort.Search(len(o.Revisions), func(i int) bool { return o.Revisions[i].Step >= step })]
		if then.touched >= step {
			then.touched = Never
		}
		s.Objects[o.Ref] = &then
	}
	return s
}

// End returns the state at the end of the run.
func (l *Ledger) End() Snapshot { return l.Before(len(l.Trace.Steps)) }

// stepAfter returns the first step that is later than the given time.
func (l *Ledger) stepAfter(at time.Duration) int {
	return sort.Search(len(l.Trace.Steps), func(i int) bool { return l.Trace.Steps[i].At > at })
}

// Find returns the object of a name that existed just before a step, with its whole life, or nil.
func (l *Ledger) Find(ref engine.Ref, step int) *Object {
	for _, o := range l.Objects {
		if o.Ref == ref && o.Created() < step && step <= o.Deleted {
			return o
		}
	}
	return nil
}
