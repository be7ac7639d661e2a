package apiserver

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A commit is a write of which observers and watches have yet to be notified.
type commit struct {
	store  *store
	record record
}

// write commits a new revision of an object. before is nil for a create. content and its metadata
// map must not be shared.
func (s *Server) write(res *resource, before *Object, content map[string]any) *Object {
	s.version++
	s.identity.uncommitted = s.identity.uncommitted[:0]
	after := newObject(res, content, s.version)
	tellMask(after, before == nil)
	eventType := engine.Added
	if before != nil {
		eventType = engine.Modified
	}
	st := s.store(res)
	st.put(after)
	s.recordWrite(st, record{eventType: eventType, object: after, previous: before})
	if before == nil {
		s.createNamespaceDefaults(after)
	} else if res.gk == crdKind && !equal(before.content["spec"], content["spec"]) {
		s.closeWatches(after)
	}
	s.notifyPending()
	return after
}

// tellMask keeps the values of a Secret out of all output, wherever they are copied. A name stays readable.
func tellMask(o *Object, isNew bool) {
	if isNew && o.ref.Kind != "Event" {
		mask.Public(o.ref.Name)
	}
	if o.res.gk.Group == "" && o.res.gk.Kind == "Secret" {
		mask.LearnSecret(o.content)
	}
}

// remove commits the removal of an object. The event carries the object's last state.
func (s *Server) remove(last *Object) *Object {
	s.version++
	st := s.store(last.res)
	st.remove(last.key)
	final := last.at(s.version)
	defer s.afterRemove(last)
	s.recordWrite(st, record{eventType: engine.Deleted, object: final, previous: last})
	s.notifyPending()
	return final
}

func (s *Server) recordWrite(st *store, r record) {
	s.invalidateRoles(r.object.res)
	r.at = s.clock.Elapsed()
	var minAge time.Duration
	if s.bare != nil {
		minAge = watchCacheAge
	}
	st.appendLog(r, s.history, minAge)
	s.times = append(s.times, instant{r.at, s.version})
	s.pending = append(s.pending, commit{st, r})
}

// notifyPending delivers the pending writes. A write that an observer makes during a notification
// is queued behind it, so all observers and watches see the same order.
func (s *Server) notifyPending() {
	if s.notifying {
		return
	}
	s.notifying = true
	for len(s.pending) > 0 {
		next := s.pending[0]
		s.pending = s.pending[1:]
		s.notify(next)
	}
	s.pending = nil
	s.notifying = false
}

func (s *Server) notify(c commit) {
	change := engine.Change{Type: c.record.eventType, Ref: c.record.object.ref}
	if c.record.previous != nil {
		change.Before = c.record.previous
	}
	if c.record.eventType != engine.Deleted {
		change.After = c.record.object
	}
	for _, f := range s.observers {
		f(change)
	}
	for _, w := range c.store.watches {
		w.notify(c.record)
	}
}
