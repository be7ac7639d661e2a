package check

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// A concern knows the objects that a failed check is about, and decides which queue keys have to do with the failure.
type concern struct {
	trace          *engine.Trace
	trigger, until time.Duration
	programs       []*expr.Program

	// subjects are the objects that the check reads or its trigger writes, and those that they refer to.
	subjects map[engine.Ref]bool
	// subjectKeys and timelineKeys hold the keys of the subjects and of the timeline's objects.
	subjectKeys, timelineKeys map[string]bool
	latest                    map[engine.Ref]engine.Revision
	byUID                     map[string]engine.Ref
	writers                   map[objectAt]*engine.Step
	// woken holds the keys that an event of a subject has enqueued, and heeded the events that have enqueued any key.
	woken  map[[3]string]bool
	heeded map[*engine.Step]bool
}

// objectAt identifies a write by its object and time.
type objectAt struct {
	ref engine.Ref
	at  time.Duration
}

func objectOfStep(s *engine.Step) engine.Ref { return engine.ParseKey(s.Point.Kind, s.Point.Object) }

// newConcern returns the concern of a check with the given expressions, which is triggered and fails at the given times.
func newConcern(t *engine.Trace, trigger, until time.Duration, programs ...*expr.Program) *concern {
	c := &concern{
		trace: t, trigger: trigger, until: until, programs: programs,
		subjects: map[engine.Ref]bool{}, subjectKeys: map[string]bool{}, timelineKeys: map[string]bool{},
		latest: map[engine.Ref]engine.Revision{}, byUID: map[string]engine.Ref{}, writers: map[objectAt]*engine.Step{},
		woken: map[[3]string]bool{}, heeded: map[*engine.Step]bool{},
	}
	c.index(&engine.Step{Changes: t.Given})
	var triggering []engine.Ref
	for i := 0; i < len(t.Steps) && t.Steps[i].At <= until; i++ {
		s := &t.Steps[i]
		c.index(s)
		if s.Point.Process == engine.User && s.Point.Object != "" {
			c.timelineKeys[s.Point.Object] = true
			if s.At == trigger {
				triggering = append(triggering, objectOfStep(s))
			}
		}
	}
	for _, ref := range triggering {
		c.addSubject(ref)
	}
	for ref := range c.latest {
		if c.isAbout(ref) {
			c.addSubject(ref)
		}
	}
	for i := range t.Notes {
		if n := &t.Notes[i]; n.At <= until && n.After > 0 && n.Worker == "" && enqueues(n) {
			if s := &t.Steps[n.After-1]; s.Point.Verb == engine.VerbDeliver && s.Point.Process == n.Process && s.At == n.At {
				id := [3]string{n.Process, n.Source, n.Key}
				c.heeded[s], c.woken[id] = true, c.woken[id] || c.isAbout(objectOfStep(s))
			}
		}
	}
	return c
}

func enqueues(n *engine.Note) bool {
	return n.Op == protocol.QueueAdd || n.Op == protocol.QueueAddAfter || n.Op == protocol.QueueRateLimited
}

func (c *concern) index(s *engine.Step) {
	for _, change := range s.Changes {
		c.writers[objectAt{change.Ref, s.At}] = s
		if change.After == nil {
			continue
		}
		if change.Before == nil || c.latest[change.Ref] == nil { // an update keeps the UID
			c.byUID[jsonobj.String(change.After.Content(), "metadata", "uid")] = change.Ref
		}
		c.latest[change.Ref] = change.After
	}
}

func (c *concern) addSubject(ref engine.Ref) {
	if c.subjects[ref] {
		return
	}
	c.subjects[ref], c.subjectKeys[ref.Key()] = true, true
	for _, other := range c.referents(ref) {
		c.addSubject(other)
	}
}

// referents returns an object's owners, and the objects whose UIDs it has in a label or an annotation.
func (c *concern) referents(ref engine.Ref) (all []engine.Ref) {
	if c.latest[ref] == nil {
		return nil
	}
	content := c.latest[ref].Content()
	metadata := jsonobj.Map(content, "metadata")
	for _, uid := range slices.Concat(jsonobj.OwnerUIDs(content), jsonobj.Texts(metadata["labels"]), jsonobj.Texts(metadata["annotations"])) {
		if other, known := c.byUID[uid]; known && uid != "" {
			all = append(all, other)
		}
	}
	return all
}

// isAbout reports whether the check is about an object, which need not exist.
func (c *concern) isAbout(ref engine.Ref) bool {
	return c.subjects[ref] || slices.ContainsFunc(c.programs, func(p *expr.Program) bool { return p.Reads(ref.Kind, ref.Key()) })
}

// isSubjectKey reports whether the check is about an object of any kind with this key.
func (c *concern) isSubjectKey(key string) bool {
	return c.subjectKeys[key] || slices.ContainsFunc(c.programs, func(p *expr.Program) bool {
		return slices.ContainsFunc(p.Kinds(), func(kind string) bool { return p.Reads(kind, key) && !p.Reads(kind, "") })
	})
}

// A bearing says how closely a key is tied to a failed check. From touchesSubject on, the key concerns the check.
type bearing int

const (
	unrelated      bearing = iota
	ofScenario             // a key of the timeline's objects, or of a queue that a binding has chosen to trace
	touchesSubject         // a subject has enqueued the key, or a reconcile of the key has requested or changed a subject
	namesSubject
)

func (c *concern) bearingOf(k *Key) bearing {
	parts := strings.Fields(k.Name) // the key of a struct lists its fields
	touches := func(s *engine.Step) bool {
		return c.isAbout(objectOfStep(s)) || slices.ContainsFunc(s.Changes, func(w engine.Change) bool { return c.isAbout(w.Ref) })
	}
	switch {
	case slices.ContainsFunc(parts, c.isSubjectKey):
		return namesSubject
	case c.woken[k.id()], slices.ContainsFunc(k.Attempts, func(a Attempt) bool { return slices.ContainsFunc(k.requests(&a), touches) }):
		return touchesSubject
	case !k.ofMain, slices.ContainsFunc(parts, func(part string) bool { return c.timelineKeys[part] }):
		return ofScenario
	}
	return unrelated
}

// isNews reports whether a watch event tells a key something: the event's object is the key's own, refers to it, or was requested
// by the last attempt. An event of the key's own object is news only if the check is about that object and no other queue has
// taken the event, because objects of several kinds may have the key's name.
func (c *concern) isNews(k *Key, event *engine.Step) bool {
	ref := objectOfStep(event)
	switch {
	case slices.ContainsFunc(c.referents(ref), k.names):
		return true
	case k.names(ref):
		return c.isAbout(ref) && !c.heeded[event]
	}
	return slices.ContainsFunc(k.requests(k.last()), func(s *engine.Step) bool { return objectOfStep(s) == ref })
}

func (k *Key) names(r engine.Ref) bool { return slices.Contains(strings.Fields(k.Name), r.Key()) }

// missed is Key.Missed without the events of the key's own writes. A main function receives the events of all its controllers,
// so its events must also have to do with the key or the check.
func (c *concern) missed(k *Key) (all [][]int) {
	for _, events := range k.Missed() {
		events = slices.DeleteFunc(events, func(i int) bool {
			event := &c.trace.Steps[i]
			writer := c.writers[objectAt{objectOfStep(event), event.Raised}]
			return writer != nil && k.sent(writer.Point.Process, writer.Worker) || k.ofMain && !c.isAbout(objectOfStep(event)) && !c.isNews(k, event)
		})
		if len(events) > 0 {
			all = append(all, events)
		}
	}
	return all
}

// hasWorkLeft reports whether the trace shows that an idle key is not finished. Either the last request of its last attempt
// failed, or that attempt changed nothing and the key then missed news. An update counts only if it is the trigger or changes
// a spec after the trigger. Controllers filter other updates on purpose, and the check does not ask about earlier ones.
func (c *concern) hasWorkLeft(k *Key) bool {
	requests := k.requests(k.last())
	for _, s := range lastOf(requests, 1) {
		isAnswer := s.Status() == http.StatusNotFound || s.Status() == http.StatusConflict && s.Point.Verb == "create"
		if s.Failed() && !isAnswer {
			return true
		}
	}
	if slices.ContainsFunc(requests, func(s *engine.Step) bool { return len(s.Changes) > 0 }) {
		return false
	}
	missed := slices.Concat(c.missed(k)...)
	for _, i := range missed {
		if event := &c.trace.Steps[i]; event.Point.Detail == engine.Deleted && k.names(objectOfStep(event)) && !c.isNews(k, event) {
			return false // the key's object is gone, and another queue cleans up after it
		}
	}
	return slices.ContainsFunc(missed, func(i int) bool {
		event := &c.trace.Steps[i]
		if !c.isAbout(objectOfStep(event)) && c.isTakenAfter(k, event.At) {
			return false
		}
		return c.isNews(k, event) && (event.Point.Detail != engine.Modified || event.Raised == c.trigger || event.At >= c.trigger && c.changesSpec(event))
	})
}

// isTakenAfter reports whether a controller of the same process has reconciled an idle key's name after some time. Of several
// controllers of one kind, only one has to look after each child.
func (c *concern) isTakenAfter(k *Key, at time.Duration) bool {
	return slices.ContainsFunc(c.trace.Notes, func(n engine.Note) bool {
		return n.Op == protocol.QueueGet && n.Key == k.Name && n.Source != k.Queue && n.Process == k.Process && n.At >= at && n.At <= c.until
	})
}

// changesSpec reports whether the write of a watch event has changed the object's spec.
func (c *concern) changesSpec(event *engine.Step) bool {
	ref := objectOfStep(event)
	writer := c.writers[objectAt{ref, event.Raised}]
	return writer != nil && slices.ContainsFunc(writer.Changes, func(w engine.Change) bool {
		return w.Ref == ref && w.Before != nil && w.After != nil && !jsonobj.Equal(w.Before.Content()["spec"], w.After.Content()["spec"])
	})
}
